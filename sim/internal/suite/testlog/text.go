package testlog

import (
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// A stream is the output of one package, or of several that follow each other.
type stream struct {
	log *TestLog
	at  bugreport.ReportPosition
	// pkg is set if the format names the package in advance.
	pkg      string
	tests    goTests
	specs    specs
	races    dataRaces
	document document
	// partial is the start of a line whose end is in the next event of go test -json.
	partial string
}

func (l *TestLog) newStream(pkg string) *stream {
	s := &stream{log: l, pkg: pkg}
	s.tests, s.specs = goTests{stream: s, running: map[string]*LoggedFailure{}}, specs{stream: s}
	return s
}

// markdownLink matches a link. Copying from the page of a CI job turns even line numbers into links.
var markdownLink = newPattern("](http", `\[([^\[\]]*)\]\(https?://[^\s()]*\)`)

func (s *stream) read(line string) {
	if len(line) > maxText {
		line = strings.Clone(line[:maxText])
	}
	line = bugreport.Clean(line)
	if strings.Contains(line, markdownLink.hint) {
		line = markdownLink.re.ReplaceAllString(line, "$1")
	}
	text := strings.TrimSpace(line)
	if s.pkg == "" { // the other streams have only a runner's output
		s.document.add(reportLine{at: s.at, text: text, indent: indentOf(line)})
	}
	switch {
	case strings.HasPrefix(text, "```"):
		s.specs.endHeading()
		s.keepUnconfirmed(s.pkg)
		s.log.fragments.addFence(s.at)
		s.log.HasOtherText, s.tests.open, s.specs.current, s.specs.state = true, nil, nil, idle
	case text != "":
		inReport := s.readDataRace(text)
		if inReport {
			return
		}
		s.specs.read(text)
		s.tests.read(text, len(line)-len(strings.TrimLeft(line, " \t")))
		if strings.HasSuffix(text, raceDetected) { // in a summary or a JUnit file, the verdict precedes the report
			s.assignDataRaces(s.tests.current)
		}
	}
}

// An event is a line of go test -json.
type event struct{ Action, Package, Test, Output string }

func (l *TestLog) addText(name string, text io.Reader) error {
	plain := l.newStream("")
	packages := map[string]*stream{}
	err := bugreport.EachLine(text, func(n int, line string) {
		line, plain.at = withoutPrefix(line), bugreport.ReportPosition{File: name, Line: n}
		e, isEvent := parseEvent(line)
		if !isEvent {
			plain.read(line)
			return
		}
		if packages[e.Package] == nil && len(packages) < maxRunning {
			packages[e.Package] = l.newStream(e.Package)
		}
		s := cmp.Or(packages[e.Package], plain)
		s.at = plain.at
		s.readEvent(e)
	})
	plain.endDataRaces()
	for _, pkg := range slices.Sorted(maps.Keys(packages)) {
		packages[pkg].endDataRaces()
	}
	plain.specs.endHeading()
	plain.keepUnconfirmed("")
	l.fragments.lines = append(l.fragments.lines, plain.document.authorsLines(l.HasTests)...)
	l.fragments.text = append(l.fragments.text, plain.document.looseLines(l.HasTests)...)
	return err
}

func parseEvent(line string) (event, bool) {
	if !strings.HasPrefix(line, `{"Time":`) && !strings.HasPrefix(line, `{"Action":`) {
		return event{}, false
	}
	var e event
	err := json.Unmarshal([]byte(line), &e)
	return e, err == nil && e.Action != "" && e.Package+e.Test+e.Output != ""
}

func (s *stream) readEvent(e event) {
	isCurrent := s.tests.current != nil && s.tests.current.Name == e.Test
	if e.Test != "" && e.Action == "fail" {
		s.tests.fail(e.Test, s.pkg)
	} else if e.Test != "" && e.Output != "" && !isCurrent {
		s.tests.enter(e.Test)
	}
	for part := range strings.Lines(e.Output) {
		if len(s.partial) < maxText {
			s.partial += part
		}
		if strings.HasSuffix(part, "\n") {
			s.read(strings.TrimRight(s.partial, "\r\n"))
			s.partial = ""
		}
	}
}

// withoutPrefix removes what a CI system or a quotation has put before a line, and keeps the line's indentation.
func withoutPrefix(line string) string {
	for strings.HasPrefix(line, ">") {
		line = strings.TrimPrefix(line[1:], " ")
	}
	rest, ok := cutTime(line)
	if !ok { // gh run view starts with the job and the step
		_, rest, _ = strings.Cut(line, "\t")
		_, rest, _ = strings.Cut(rest, "\t")
		rest, ok = cutTime(rest)
	}
	if ok {
		line = rest
		if startsWithGitLabStream(line) {
			line = line[min(len(line), 4):]
		}
	}
	// GitHub marks the lines that look like a compiler's errors, in one way in raw logs and in another on its pages.
	if rest, ok := strings.CutPrefix(line, "Error:  "); ok && strings.Contains(rest, ".go:") {
		return " " + rest
	}
	return strings.TrimPrefix(line, "##[error]")
}

// startsWithGitLabStream reports whether a line starts with the number and the type of a stream, such as "01O ".
func startsWithGitLabStream(line string) bool {
	if len(line) < 3 || strings.Trim(line[:2], digits) != "" {
		return false
	}
	return line[2] == 'O' || line[2] == 'E'
}

// cutTime removes a time such as "2026-05-01T12:00:00.1Z ", "[2026-05-01 12:00:00] " or "12:00:00 ".
func cutTime(line string) (rest string, ok bool) {
	line = strings.TrimPrefix(line, "\ufeff")
	if !strings.Contains(line, ":") {
		return "", false
	}
	word, rest, _ := strings.Cut(line, " ")
	if strings.Count(word, "-") == 2 && strings.TrimLeft(word, "[-"+digits) == "" {
		word, rest, _ = strings.Cut(rest, " ")
	}
	return rest, strings.Count(word, ":") >= 2 && strings.TrimLeft(word, "[]-+:.,TZ"+digits) == ""
}
