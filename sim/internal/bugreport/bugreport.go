package bugreport

import (
	"fmt"
	"io"
)

// The limits of Read.
const (
	// MaxInputBytes is the largest total size of the input. Read refuses more.
	MaxInputBytes = 1 << 30
	// MaxLines is the largest number of log lines in a Report. The last quarter is reserved for errors.
	MaxLines = 2000
	// MaxObjectBytes is the largest total size of the YAML and JSON that Read decodes into objects.
	MaxObjectBytes = 4 << 20

	maxLineBytes   = 1 << 20 // a longer line is cut off
	maxKeptBytes   = 4 << 20 // the total size of the lines in a Report
	maxSecretBytes = 4 << 20 // the total size of the values to redact
	maxProblems    = 100
)

// Options configure Read.
type Options struct {
	// Stdin is read for the path "-".
	Stdin io.Reader
	// Progress, if set, is called after each megabyte and at the end. total is 0 if the size is unknown.
	Progress func(read, total int64)
}

// A Report is the content of a bug report.
type Report struct {
	// Lines are the log lines in the order in which they were written, or reversed where a log is newest first.
	Lines []Line
	// Manifests are objects as a user applies them. Dump holds live objects, which have a status, a UID or a
	// resource version.
	Manifests, Dump []Object
	// Problems describe the parts of the input that were left out.
	Problems []Problem
	// Omitted is the number of log lines that did not fit into Lines.
	Omitted int
}

// A Line is one log message or panic.
type Line struct {
	Origin Origin
	// Text is the line as reported, unwrapped, redacted and without colour codes.
	Text string
	// Message and Error are the logger's message and its field "err" or "error". Fields are the others.
	Message, Error string
	Fields         []Field
	// Body is the message with its error. For a logger without fields, it is all that follows the header.
	Body string
	// Level is empty if the line has none.
	Level Level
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

// A Level is the severity of a Line.
type Level string

// The values of Level. LevelError includes fatal errors.
const (
	LevelDebug   Level = "debug"
	LevelInfo    Level = "info"
	LevelWarning Level = "warning"
	LevelError   Level = "error"
)

// A Field is a key and value of a structured log line.
type Field struct{ Key, Value string }

// A Panic is a Go panic, recovered or not.
type Panic struct {
	Value string
	// Functions are the qualified names on the stack of the goroutine, innermost first.
	Functions []string
	// Lines holds the line number for each of Functions, or 0.
	Lines []int
}

// An Origin is a position in the input.
type Origin struct {
	File string
	Line int
}

// String returns the position as "file:line".
func (o Origin) String() string { return fmt.Sprintf("%s:%d", o.File, o.Line) }

// An Object is a Kubernetes object. Whole numbers in Content are int64.
type Object struct {
	Origin  Origin
	Content map[string]any
}

// A Problem is a part of the input that Read left out, such as a truncated manifest.
type Problem struct {
	Origin Origin
	Text   string
}

// A collector accumulates the content of all inputs.
type collector struct {
	lines       lineSet
	objects     []Object
	objectBytes int
	problems    []Problem
	secrets     redactor
}

func (c *collector) problem(at Origin, format string, args ...any) {
	if len(c.problems) < maxProblems {
		c.problems = append(c.problems, Problem{at, fmt.Sprintf(format, args...)})
	}
}

// Read reads the files of one report. The path "-" stands for o.Stdin. A report without log lines is not
// an error.
func Read(paths []string, o Options) (*Report, error) {
	return (&Input{Paths: paths, Options: o}).Report()
}

// Report is Read for an Input.
func (in *Input) Report() (*Report, error) {
	c := &collector{}
	if err := in.each(c.readFile); err != nil {
		return nil, err
	}
	return c.finish()
}

// finish redacts what was collected. That happens last, since a Secret may follow the line that quotes it.
func (c *collector) finish() (*Report, error) {
	for _, o := range c.objects {
		c.secrets.names.learn(o.Content)
	}
	for _, o := range c.objects {
		c.secrets.learnObject("", o.Content)
	}
	for _, l := range c.lines.kept {
		c.secrets.learnText(l.Text)
	}
	if c.secrets.size > maxSecretBytes {
		return nil, fmt.Errorf("the report holds more than %d MiB of secret values, too many to redact: remove the Secrets from it", maxSecretBytes>>20)
	}
	r := &Report{Omitted: c.lines.omitted}
	for _, l := range c.lines.ordered() {
		r.Lines = append(r.Lines, c.secrets.line(l))
	}
	for _, o := range c.objects {
		c.secrets.object("", o.Content)
		if isLive(o.Content) {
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
