package testlog

import (
	"bufio"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TestLog is what the files of a report say about tests.
type TestLog struct {
	// Failures has one entry for each test, in the order of the log.
	Failures []*LoggedFailure
	// HasTests reports that there is output of a test runner. HasOtherText reports that there is also Markdown, or a file
	// without such output.
	HasTests, HasOtherText bool
	// Unbuilt is the first package that does not compile, and FailedPackage the first one that fails.
	Unbuilt, FailedPackage string

	fragments fragments
}

// A LoggedFailure is a failed test. An excerpt may lack any part.
type LoggedFailure struct {
	Origin bugreport.ReportPosition
	Kind   FailureKind
	Basis  FailureBasis
	// Name is that of a Go test, or the full text of a spec, which its labels may follow in brackets.
	Name string
	// Package is an import path, or a folder of the machine that ran the test.
	Package string
	// Declared is the line of the spec, or of its node that has failed.
	Declared LogPlace
	// Messages has one entry for each line. Those of a Go test include what it has only logged, since both look the same.
	Messages []*Message
	// Loose is the report's own text, if no failure has a message. It may be nil.
	Loose *LooseText
	// DataRaces holds the reports of the race detector, with the paths of the log.
	DataRaces []*wire.DataRace
	// TimedOut reports that the time limit of the spec or of go test has ended the test.
	TimedOut bool
	// HasGinkgoV1 reports that the verdict of a Go test follows a failed spec of Ginkgo v1.
	HasGinkgoV1 bool
	Shuffle
	// mention is the line in which the report's author names the test.
	mention reportLine
}

// A FailureKind says what has failed.
type FailureKind int

// The values of FailureKind.
const (
	GoTest FailureKind = iota
	Spec
	// SuiteNode is a part of Ginkgo's set-up, such as BeforeSuite.
	SuiteNode
	// SpecOfGinkgoV1 stands for all failed specs of such a suite if the excerpt lacks their Go test. It has no name.
	SpecOfGinkgoV1
)

// A Shuffle decides Ginkgo's order of specs. Seed is empty if it is unknown.
type Shuffle struct {
	Seed     string
	AllSpecs bool
}

// A Message is what a test has printed about a line. Its text is not redacted.
type Message struct {
	Place LogPlace
	Text  string
	// Stack is innermost first, and may repeat Place.
	Stack []LogPlace
	// IsFailure reports that the format is that of an assertion or a panic.
	IsFailure bool
	// isCrash reports a panic that has ended the binary. creator is the line that has started its goroutine.
	isCrash bool
	creator LogPlace
	// quoted is a line that the text names, if the excerpt lacks Place.
	quoted LogPlace
}

// A LogPlace is a line of a file, whose path has slashes.
type LogPlace struct {
	File string
	Line int
}

func (p LogPlace) String() string { return p.File + ":" + strconv.Itoa(p.Line) }

// These limits bound the memory for any log.
const (
	maxFailures, maxMessages, maxFrames = 500, 200, 50
	maxText                             = 2 << 10
	maxRunning                          = 2000 // tests or packages whose output is awaited
)

// Add reads one file.
func (l *TestLog) Add(name string, text io.Reader) (err error) {
	hadTests, buffered := l.HasTests, bufio.NewReaderSize(text, 64<<10)
	l.HasTests = false
	if isJUnit(buffered) {
		err = l.addJUnit(name, buffered)
	} else {
		err = l.addText(name, buffered)
	}
	l.HasTests, l.HasOtherText = l.HasTests || hadTests, l.HasOtherText || !l.HasTests || strings.HasSuffix(name, ".md")
	l.Failures = withoutParents(withoutNameless(l.Failures))
	return err
}

// add adds a failure, or returns the entry that its test already has. Runners repeat each failure in a summary.
func (l *TestLog) add(f *LoggedFailure) *LoggedFailure {
	l.HasTests = true
	if len(l.Failures) >= maxFailures {
		return f
	}
	for _, known := range l.Failures {
		if f.isRepeatOf(known) {
			known.Package = f.Package
			return known
		}
	}
	l.Failures = append(l.Failures, f)
	return f
}

// isRepeatOf reports whether a failure is of the same test as an earlier one. Either name may lack its last labels.
func (f *LoggedFailure) isRepeatOf(known *LoggedFailure) bool {
	if known.Kind != f.Kind || f.Name == "" || Unlabelled(known.Name) != Unlabelled(f.Name) {
		return false
	}
	packageFits := known.Package == f.Package || known.Package == ""
	labelsFit := strings.HasPrefix(known.Name, f.Name) || strings.HasPrefix(f.Name, known.Name)
	return packageFits && labelsFit
}

// Unlabelled returns the text of a spec without the brackets at its end.
func Unlabelled(name string) string {
	for strings.HasSuffix(name, "]") && strings.Contains(name, " [") {
		name = name[:strings.LastIndex(name, " [")]
	}
	return name
}

// withoutNameless gives the messages of a spec without a name to the named one that fails at the same line.
func withoutNameless(all []*LoggedFailure) []*LoggedFailure {
	return slices.DeleteFunc(slices.Clone(all), func(nameless *LoggedFailure) bool {
		if nameless.Name != "" || len(nameless.Messages) == 0 {
			return false
		}
		i := slices.IndexFunc(all, func(f *LoggedFailure) bool {
			return f.Name != "" && len(f.Messages) > 0 && f.Messages[0].Place == nameless.Messages[0].Place
		})
		if i >= 0 && all[i].Messages[0].Text == "" {
			all[i].Messages = nameless.Messages
		}
		return i >= 0
	})
}

// withoutParents removes the Go tests that fail with a subtest. A subtest that has used its parent's T gets the messages.
func withoutParents(all []*LoggedFailure) []*LoggedFailure {
	return slices.DeleteFunc(slices.Clone(all), func(parent *LoggedFailure) bool {
		prefix := parent.Name + "/"
		i := slices.IndexFunc(all, func(f *LoggedFailure) bool {
			return f.Kind == GoTest && f.Package == parent.Package && strings.HasPrefix(f.Name, prefix)
		})
		if i >= 0 && !slices.ContainsFunc(all[i].Messages, func(m *Message) bool { return m.Place.File != "testing.go" }) {
			all[i].Messages = parent.Messages
		}
		if i >= 0 && all[i].DataRaces == nil {
			all[i].DataRaces = parent.DataRaces
		}
		return i >= 0
	})
}

// note adds a message, unless its line has one.
func (f *LoggedFailure) note(m *Message) {
	if !slices.ContainsFunc(f.Messages, func(known *Message) bool { return known.Place == m.Place }) {
		f.Messages = append(f.Messages[max(len(f.Messages)+1-maxMessages, 0):], m)
	}
}

func (m *Message) write(line string) {
	if len(m.Text) < maxText && line != "" {
		m.Text = strings.TrimPrefix(m.Text+"\n"+line, "\n")
	}
}

// addFrame adds a line of a stack trace, and reports whether it is one.
func (m *Message) addFrame(line string) bool {
	line, _, _ = strings.Cut(line, " +0x")
	if strings.HasSuffix(strings.TrimRight(line, digits), ".s:") { // the assembly code at the bottom of a goroutine
		return true
	}
	p, rest, ok := cutPlace(line)
	ok = ok && rest == ""
	if ok && len(m.Stack) < maxFrames {
		m.Stack = append(m.Stack, p)
	}
	return ok
}

const digits = "0123456789"

// cutPlace splits a text that starts with "file.go:12". Only an absolute path may have spaces.
func cutPlace(text string) (_ LogPlace, rest string, ok bool) {
	file, after, found := strings.Cut(text, ".go:")
	if !found {
		return LogPlace{}, "", false
	}
	if strings.ContainsAny(file, " \t") && file[0] != '/' {
		return LogPlace{}, "", false
	}
	rest = strings.TrimLeft(after, digits)
	line, err := strconv.Atoi(after[:len(after)-len(rest)])
	return LogPlace{strings.ReplaceAll(file, `\`, "/") + ".go", line}, rest, err == nil
}

// A pattern is a regular expression with a text that each match contains. Looking for that text is a hundred times faster.
type pattern struct {
	hint string
	re   *regexp.Regexp
}

func newPattern(hint, expression string) pattern {
	return pattern{hint, regexp.MustCompile(expression)}
}

func (p pattern) find(line string) []string {
	if !strings.Contains(line, p.hint) {
		return nil
	}
	return p.re.FindStringSubmatch(line)
}
