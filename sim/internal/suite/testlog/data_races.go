package testlog

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/suite/datarace"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// raceDetected ends the message with which package testing fails each test that was running during a report.
const raceDetected = "race detected during execution of test"

// maxDataRaces bounds the reports that wait for their test.
const maxDataRaces = 20

// dataRaces reads the reports of the race detector. A report names no test, and precedes the verdict of its test.
type dataRaces struct {
	parser datarace.LineParser
	// unassigned holds the reports that no failure has yet. origin is the position of the first.
	unassigned []*wire.DataRace
	origin     bugreport.ReportPosition
}

// readDataRace reports whether a line belongs to a report.
func (s *stream) readDataRace(text string) bool {
	begun, isUsed := s.races.parser.Read(text)
	if begun != nil && len(s.races.unassigned) < maxDataRaces {
		if s.races.unassigned == nil {
			s.races.origin = s.at
		}
		s.races.unassigned = append(s.races.unassigned, begun)
	}
	return isUsed
}

// assignDataRaces gives the waiting reports to a test, if that is known to have failed.
func (s *stream) assignDataRaces(f *LoggedFailure) {
	if s.races.unassigned == nil || !slices.Contains(s.log.Failures, f) {
		return
	}
	if f.DataRaces == nil { // a summary repeats the reports
		f.DataRaces = s.races.unassigned
	}
	s.races.unassigned = nil
}

// endDataRaces makes a failure without a name of the reports that no verdict has followed. Outside the output of tests,
// a report counts only if it has a test file, because an operator's log may have reports too.
func (s *stream) endDataRaces() {
	f := &LoggedFailure{Origin: s.races.origin, Package: s.pkg, DataRaces: s.races.unassigned, Shuffle: s.specs.shuffle}
	isOnlyFailure := f.DataRaces != nil && s.log.HasTests && len(s.log.Failures) == 0
	if isOnlyFailure || slices.ContainsFunc(f.racingLines(), wire.StackLine.InTestFile) {
		s.log.add(f)
	}
	s.races = dataRaces{}
}

// racingLines returns the lines of all stacks of the failure's data races, beginning with the later access of the first.
func (f *LoggedFailure) racingLines() (all []wire.StackLine) {
	for _, race := range f.DataRaces {
		for _, access := range race.Accesses {
			all = slices.Concat(all, access.Stack, access.Creation)
		}
	}
	return all
}

// RacingTests names the top-level Go tests in the stacks of the failure's data races.
func (f *LoggedFailure) RacingTests() (names []string) {
	for _, line := range f.racingLines() {
		name, _, _ := strings.Cut(line.Function, ".")
		if line.InTestFile() && strings.HasPrefix(name, "Test") && name != "TestMain" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// withRacingTest returns a failure with the test that the stacks of its data races name. The verdicts say less: Ginkgo
// fails no spec for a data race, and package testing fails all tests that run in parallel.
func (c *Modules) withRacingTest(logged *LoggedFailure) (*LoggedFailure, error) {
	f := *logged
	top, _, _ := strings.Cut(f.Name, "/")
	switch names := f.RacingTests(); {
	case f.DataRaces == nil:
	case c.specAround(&f) != nil:
		f.Kind = Spec
		f.Name = ""
	case names != nil && !slices.Contains(names, top):
		f.Name = names[0]
	case f.Name == "":
		return nil, fmt.Errorf(`%s: expected a test in the stacks of the data race, or a line "--- FAIL" after them, found neither: pass more of the log, or search all tests with vmreplay test -race --for 1m`, f.Origin)
	}
	return &f, nil
}

// RacingAccesses describes the accesses of the test's first data race, with their lines in the checkout.
func (t *LocatedTest) RacingAccesses() (all []string) {
	for _, access := range t.DataRaces[0].Accesses {
		if line, _ := t.ownLine(access); line.Files != nil {
			all = append(all, fmt.Sprintf("a %s at %s", access.Kind, line))
		} else if access.Site.File != "" {
			all = append(all, fmt.Sprintf("a %s at %s", access.Kind, access.Site))
		}
	}
	return all
}

// ownLine returns the innermost line of a logged access that is in the checkout, or the zero value.
func (t *LocatedTest) ownLine(logged wire.MemoryAccess) (_ LocatedLine, function string) {
	for _, frame := range logged.Stack {
		if line := t.line(LogPlace{frame.File, frame.Line}); len(line.Files) > 0 {
			return line, frame.Function
		}
	}
	return LocatedLine{}, ""
}

// HasDataRace reports whether the log has a data race of a run, in either order of its accesses.
func (t *LocatedTest) HasDataRace(found *wire.DataRace) bool {
	return slices.ContainsFunc(t.DataRaces, func(logged *wire.DataRace) bool {
		same := func(i, k int) bool { return t.isSameAccess(logged.Accesses[i], found.Accesses[k]) }
		sameInOrder := func(first, second int) bool { return same(0, first) && same(1, second) }
		return sameInOrder(0, 1) || sameInOrder(1, 0)
	})
}

// isSameAccess also accepts another line of the same function, because lines may have moved since the log. An access whose
// stack the log lacks is the same as any.
func (t *LocatedTest) isSameAccess(logged, found wire.MemoryAccess) bool {
	line, function := t.ownLine(logged)
	if line.Files == nil {
		isSameFunction := logged.Site.File == found.Site.File && logged.Site.Function == found.Site.Function
		return logged.Site.File == "" || isSameFunction
	}
	own := found.Line()
	isSameLineOrFunction := own.Line == line.Number || own.Function == function
	return slices.Contains(line.Files, path.Join(t.Module, own.File)) && isSameLineOrFunction
}
