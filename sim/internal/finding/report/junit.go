package report

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// maxBody limits the text of one failure, in bytes. Stack traces are long, and viewers reject files
// of many megabytes.
const maxBody = 16 << 10

type junitSuites struct {
	XMLName  xml.Name     `xml:"testsuites"`
	Name     string       `xml:"name,attr"`
	Tests    int          `xml:"tests,attr"`
	Failures int          `xml:"failures,attr"`
	Errors   int          `xml:"errors,attr"`
	Suites   []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Time     int         `xml:"time,attr"` // see junitCase
	Cases    []junitCase `xml:"testcase"`
}

// The time of a junitCase is always 0. Viewers need a number and show it as wall-clock time, which would make the reports
// of equal runs differ. The virtual time is a property instead.
type junitCase struct {
	ClassName  string          `xml:"classname,attr"`
	Name       string          `xml:"name,attr"`
	File       string          `xml:"file,attr,omitempty"`
	Time       int             `xml:"time,attr"`
	Properties []junitProperty `xml:"properties>property"`
	Failure    *junitFault     `xml:"failure,omitempty"`
	Error      *junitFault     `xml:"error,omitempty"`
	Skipped    *junitFault     `xml:"skipped,omitempty"`
	Out        string          `xml:"system-out,omitempty"`
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type junitFault struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Body    string `xml:",cdata"` // must be printable, because CDATA is not escaped
}

// JUnit writes a test suite for each controller and a test case for each scenario and variant. An
// unexpected verdict is a failure; a nondeterministic or hung run is an error; a doubtful finding or
// advice is a skipped case. Names do not depend on outcomes, so cases can be matched across reports.
func JUnit(w io.Writer, rs []Result) error {
	all := junitSuites{Name: "vmreplay"}
	index := map[string]int{}
	for _, r := range rs {
		i, known := index[r.Controller]
		if !known {
			i = len(all.Suites)
			index[r.Controller] = i
			all.Suites = append(all.Suites, junitSuite{Name: OneLine(r.Controller)})
		}
		all.Suites[i].add(newJUnitCase(r))
	}
	for _, s := range all.Suites {
		all.Tests += s.Tests
		all.Failures += s.Failures
		all.Errors += s.Errors
	}
	return writeXML(w, all)
}

func (s *junitSuite) add(c junitCase) {
	s.Cases = append(s.Cases, c)
	s.Tests++
	if c.Failure != nil {
		s.Failures++
	}
	if c.Error != nil {
		s.Errors++
	}
}

func newJUnitCase(r Result) junitCase {
	c := junitCase{
		ClassName: OneLine(r.Controller) + "." + OneLine(r.Scenario),
		Name:      OneLine(r.Variant),
		File:      OneLine(r.Path),
		Out:       Printable(strings.Join(r.Baseline, "\n")),
		Properties: []junitProperty{
			{"hash", fmt.Sprintf("%016x", r.Hash)},
			{"virtualSeconds", strconv.FormatFloat(r.VirtualSeconds, 'f', -1, 64)},
			{"steps", strconv.Itoa(r.Steps)},
		},
	}
	if r.IsTest {
		c.ClassName = OneLine(r.Controller)
		c.Name = OneLine(r.Scenario)
	}
	if r.AsExpected() {
		if len(r.Doubt) > 0 {
			c.Skipped = &junitFault{Message: OneLine(strings.Join(r.Doubt, "; ")), Type: "doubtful", Body: junitBody(r)}
		}
		if r.Advice != "" {
			c.Skipped = &junitFault{Message: OneLine(r.Advice), Type: "advice", Body: junitBody(r)}
		}
		return c
	}
	fault := &junitFault{Message: outcome(r), Type: "verdict", Body: junitBody(r)}
	switch {
	case r.Status == Nondeterministic || r.Status == Hung:
		fault.Type = r.Status
		c.Error = fault
	case r.IsUntested:
		fault.Type = untested
		c.Error = fault
	default:
		c.Failure = fault
	}
	return c
}

// junitBody returns the verdict, the explanations and finally the replay command, which is never
// truncated.
func junitBody(r Result) string {
	text := Printable(strings.Join(append([]string{outcome(r)}, append(explanations(r), scheduleText(r)...)...), "\n"))
	text = truncate(text, maxBody)
	if r.Replay != "" {
		text += "\n" + OneLine(r.Replay)
	}
	return "\n" + text + "\n"
}

// writeXML writes a value as indented XML. It writes nothing if encoding fails.
func writeXML(w io.Writer, v any) error {
	b := bytes.NewBufferString(xml.Header)
	e := xml.NewEncoder(b)
	e.Indent("", "  ")
	if err := e.Encode(v); err != nil {
		return err
	}
	b.WriteByte('\n')
	_, err := w.Write(b.Bytes())
	return err
}
