package bugreport

import (
	"fmt"
	"io"
	"slices"
)

// The limits of ReportFiles.Report.
const (
	// MaxInputBytes is the largest total size of the input. Report refuses more.
	MaxInputBytes = 1 << 30
	// MaxLines is the largest number of log lines in a BugReport. The last quarter is reserved for errors.
	MaxLines = 2000
	// MaxObjectBytes is the largest total size of the YAML and JSON that Report decodes into objects.
	MaxObjectBytes = 4 << 20

	maxLineBytes   = 1 << 20 // a longer line is cut off
	maxKeptBytes   = 4 << 20 // the total size of the lines in a BugReport
	maxSecretBytes = 4 << 20 // the total size of the values to redact
	maxProblems    = 100
)

// Options configure ReportFiles.
type Options struct {
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Progress, if set, is called after each megabyte and at the end. total is 0 if the size is unknown.
	Progress func(read, total int64)
}

// A BugReport is the content of a bug report.
type BugReport struct {
	// Lines are the log lines in the order in which they were written, or reversed where a log is newest first.
	Lines []LogLine
	// Manifests are objects as a user applies them. Dump holds live objects, which have a status, a UID or a
	// resource version.
	Manifests, Dump []ReportedObject
	// Problems describe the parts of the input that were left out.
	Problems []Problem
	// Omitted is the number of log lines that did not fit into Lines.
	Omitted int

	// mentions is a function, so that printing a report cannot reveal the words, which are not redacted.
	mentions func(word string) bool
}

// A LogLine is one log message or panic.
type LogLine struct {
	Origin ReportPosition
	// Text is the line as reported, unwrapped, redacted and without colour codes.
	Text string
	// Message and Error are the logger's message and its field "err" or "error". Fields are the others.
	Message, Error string
	Fields         []LogField
	// Body is the message with its error. For a logger without fields, it is all that follows the header.
	Body string
	// Level is empty if the line has none.
	Level Severity
	// Severe is set for a warning, an error or a panic.
	Severe bool
	// Caller has the form "file.go:12", or is empty.
	Caller string
	// Count is the number of lines of the report that this one stands for, itself included.
	Count int
	// Bare is set for text in a code block or span that has no header of a logger. It may not be a log line.
	Bare  bool
	Panic *Panic
}

// A Severity is the severity of a LogLine.
type Severity string

// The values of Severity. LevelError includes fatal errors.
const (
	LevelDebug   Severity = "debug"
	LevelInfo    Severity = "info"
	LevelWarning Severity = "warning"
	LevelError   Severity = "error"
)

// A LogField is a key and value of a structured log line.
type LogField struct{ Key, Value string }

// A Panic is a Go panic, recovered or not.
type Panic struct {
	Value string
	// Functions are the qualified names on the stack of the goroutine, innermost first.
	Functions []string
	// Lines holds the line number for each of Functions, or 0.
	Lines []int
}

// A ReportPosition is a position in the input.
type ReportPosition struct {
	File string
	Line int
}

// String returns the position as "file:line".
func (o ReportPosition) String() string { return fmt.Sprintf("%s:%d", o.File, o.Line) }

// A ReportedObject is a Kubernetes object as decoded JSON. Its whole numbers are int64.
type ReportedObject = map[string]any

// A Problem is a part of the input that Report left out, such as a truncated manifest.
type Problem struct {
	Origin ReportPosition
	Text   string
}

// A collector accumulates the content of all inputs.
type collector struct {
	lines       lineSet
	objects     []ReportedObject
	objectBytes int
	problems    []Problem
	secrets     redactor
	mentions    []string
}

func (c *collector) problem(at ReportPosition, format string, args ...any) {
	if len(c.problems) < maxProblems {
		c.problems = append(c.problems, Problem{at, fmt.Sprintf(format, args...)})
	}
}

// Report reads the files. A report without log lines is not an error.
func (in *ReportFiles) Report() (*BugReport, error) {
	c := &collector{}
	if err := in.each(c.readFile); err != nil {
		return nil, err
	}
	return c.finish()
}

// finish redacts what was collected. That happens last, since a Secret may follow the line that quotes it.
func (c *collector) finish() (*BugReport, error) {
	for _, o := range c.objects {
		c.secrets.names.learn(o)
	}
	for _, o := range c.objects {
		c.secrets.learnObject("", o)
	}
	for _, l := range c.lines.kept {
		c.secrets.learnText(l.Text)
	}
	if c.secrets.size > maxSecretBytes {
		return nil, fmt.Errorf("the report holds more than %d MiB of secret values, too many to redact: remove the Secrets from it", maxSecretBytes>>20)
	}
	r := &BugReport{Omitted: c.lines.omitted}
	if words := c.mentions; len(words) > 0 {
		r.mentions = func(word string) bool { return slices.Contains(words, word) }
	}
	for _, l := range c.lines.ordered() {
		r.Lines = append(r.Lines, c.secrets.line(l))
	}
	for _, o := range c.objects {
		c.secrets.object("", o)
		if isLive(o) {
			r.Dump = append(r.Dump, o)
		} else {
			r.Manifests = append(r.Manifests, o)
		}
	}
	for _, p := range c.problems {
		r.Problems = append(r.Problems, Problem{p.Origin, c.secrets.text(p.Text)})
	}
	return r, nil
}
