package testlog

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

var junitStart = regexp.MustCompile(`(?s)^\x{feff}?\s*(<\?.*?\?>\s*|<!--.*?-->\s*)*<test(suites?|case)[\s>/]`)

func isJUnit(text *bufio.Reader) bool {
	head, _ := text.Peek(1 << 10) // a file may be shorter, and the next read meets any other error again
	return junitStart.Match(head)
}

// junit reads the JUnit files of Ginkgo, go-junit-report and gotestsum. The text of a failure is the runner's usual output.
type junit struct {
	log             *TestLog
	suite, testCase xml.StartElement
	shuffle         Shuffle
	// failure reads the text of the current element, if that is a failure.
	failure *stream
}

func (l *TestLog) addJUnit(name string, text io.Reader) error {
	l.HasTests = true
	j := junit{log: l}
	d := xml.NewDecoder(transform.NewReader(text, runes.Map(func(r rune) rune {
		if r < ' ' && r != '\t' && r != '\n' && r != '\r' { // some tools leave colour codes in, which XML forbids
			return unicode.ReplacementChar
		}
		return r
	})))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // bugreport has decoded the text
	for {
		line, _ := d.InputPos()
		token, err := d.Token()
		_, isDamaged := errors.AsType[*xml.SyntaxError](err)
		isDamagedAfterFailure := isDamaged && len(l.Failures) > 0
		if errors.Is(err, io.EOF) || isDamagedAfterFailure {
			return nil
		}
		if err != nil {
			return fmt.Errorf("expected a whole JUnit file: %w: download it again, or pass the job's log", err)
		}
		switch t := token.(type) {
		case xml.StartElement:
			j.begin(t, bugreport.ReportPosition{File: name, Line: line})
		case xml.CharData:
			if j.failure != nil {
				for line := range bytes.Lines(t) {
					j.failure.read(strings.TrimRight(string(line[:min(len(line), maxText)]), "\r\n"))
				}
			}
		case xml.EndElement:
			j.failure = nil
		}
	}
}

func (j *junit) begin(e xml.StartElement, at bugreport.ReportPosition) {
	switch e.Name.Local {
	case "testsuite":
		j.suite, j.shuffle = e, Shuffle{}
	case "testcase":
		j.testCase = e
	case "property":
		if name, value := attribute(e, "name"), attribute(e, "value"); name == "RandomSeed" && strings.Trim(value, digits) == "" {
			j.shuffle.Seed = value
		} else if name == "RandomizeAllSpecs" {
			j.shuffle.AllSpecs = value == "true"
		}
	case "failure", "error":
		j.beginFailure(attribute(e, "type"), at)
	}
}

func (j *junit) beginFailure(state string, at bugreport.ReportPosition) {
	name, class := attribute(j.testCase, "name"), attribute(j.testCase, "classname")
	s := j.log.newStream(cmp.Or(attribute(j.suite, "package"), attribute(j.suite, "name"), class))
	s.at, j.failure = at, s
	switch {
	case state == "interrupted": // another failure or a signal has ended the spec
		j.failure = nil
	case name == "[build failed]" || name == "[setup failed]":
		j.log.Unbuilt = cmp.Or(j.log.Unbuilt, class, s.pkg)
	case name == "TestMain" || name == "Failure": // the names that gotestsum and go-junit-report give to a package's own output
		j.log.FailedPackage = cmp.Or(j.log.FailedPackage, s.pkg)
	case j.shuffle.Seed == "" && !strings.ContainsAny(name, " ") && !strings.HasPrefix(name, "["):
		s.tests.fail(name, s.pkg)
		s.tests.running[name] = s.tests.current
	default:
		s.specs.shuffle, s.specs.current = j.shuffle, &LoggedFailure{TimedOut: state == "timedout"}
		s.specs.name(name)
	}
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return bugreport.Clean(a.Value[:min(len(a.Value), maxText)])
		}
	}
	return ""
}
