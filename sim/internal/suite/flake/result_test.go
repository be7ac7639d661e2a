package flake

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const (
	flakyTest     = "TestRings"
	loggedMessage = "the till is not ready"
)

// newSearch returns a search for a log in which flakyTest fails with loggedMessage at line 6 of its file.
func newSearch(t *testing.T) *flakeSearch {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "go.mod"), "module till.example\n\ngo 1.25\n")
	testfiles.Write(t, filepath.Join(dir, "till_test.go"),
		fmt.Sprintf("package till\n\nimport \"testing\"\n\nfunc %s(t *testing.T) {\n\tt.Fatal(%q)\n}\n", flakyTest, loggedMessage))
	text := fmt.Sprintf("--- FAIL: %s (0.01s)\n    till_test.go:6: %s\nFAIL\nFAIL\ttill.example\t0.02s\n", flakyTest, loggedMessage)
	var log testlog.TestLog
	if err := log.Add("ci.log", strings.NewReader(text)); err != nil {
		t.Fatal(err)
	}
	o := &Options{Dir: dir}
	choice, err := Choose(t.Context(), &log, o)
	if err != nil {
		t.Fatal(err)
	}
	built := &suite.BuiltSuite{Dir: dir, Module: suite.Module{Dir: dir}}
	return &flakeSearch{options: o, choice: choice, assertions: choice.Assertions(), suite: built, name: choice.Name}
}

func failures(test string, line int, message string) []races.Failed {
	failure := wire.FailedAssertion{Message: message, Place: wire.StackLine{File: "till_test.go", Line: line}}
	return []races.Failed{{Test: wire.Test{Name: test, Kind: wire.GoTest}, Failure: failure}}
}

func findingOf(failed []races.Failed) []*races.Race {
	f := failed[0]
	schedule := races.Schedule{Entries: []races.FaultedTest{{Name: f.Test.Name}}}
	return []*races.Race{{ID: "aaaaaaaa", Class: races.TestRace, Test: f.Test, Failure: f.Failure, Schedule: schedule}}
}

// git bisect reads the exit code, so only the log's own failure gives 1, and only a search that has run gives 0.
func TestOnlyTheFailureOfTheLogFailsTheCommand(t *testing.T) {
	logged := failures(flakyTest, 6, loggedMessage)
	another := failures(flakyTest, 9, "a connection was refused")
	s := newSearch(t)
	searched := []string{flakyTest}
	for name, c := range map[string]struct {
		found races.SuiteReport
		want  FlakeVerdict
		code  int
	}{
		"a finding has the failure":       {races.SuiteReport{Searched: searched, Rounds: 2, Races: findingOf(logged)}, Reproduced, 1},
		"a subtest has the failure":       {races.SuiteReport{Searched: searched, Rounds: 2, Races: findingOf(failures(flakyTest+"/twice", 6, loggedMessage))}, Reproduced, 1},
		"the analysis was cut short":      {races.SuiteReport{Searched: searched, Rounds: 2, Unsettled: logged}, Reproduced, 1},
		"the failure is excused":          {races.SuiteReport{Searched: searched, Rounds: 2, Excused: logged}, Reproduced, 1},
		"the failure does not repeat":     {races.SuiteReport{Searched: searched, Rounds: 2, Unrepeatable: logged}, Reproduced, 1},
		"the failure needs no fault":      {races.SuiteReport{Broken: logged}, FailsWithoutFaults, 1},
		"the test has another failure":    {races.SuiteReport{Searched: searched, Rounds: 2, Races: findingOf(another)}, OtherFailure, 0},
		"another test has the message":    {races.SuiteReport{Searched: searched, Rounds: 2, Races: findingOf(failures(flakyTest+"Twice", 6, loggedMessage))}, OtherFailure, 0},
		"nothing fails":                   {races.SuiteReport{Searched: searched, Rounds: 2}, NotReached, 0},
		"the test has nothing to vary":    {races.SuiteReport{Unvaried: searched}, NotReached, 0},
		"another failure needs no fault":  {races.SuiteReport{Broken: another}, NoVerdict, 3},
		"the suite skips the test":        {races.SuiteReport{}, NoVerdict, 3},
		"no schedule finishes the test":   {races.SuiteReport{Rounds: 2}, NoVerdict, 3},
		"one schedule gets stuck":         {races.SuiteReport{Searched: searched, Rounds: 2, Stuck: 1}, NoVerdict, 3},
		"the suite could not be searched": {races.SuiteReport{Searched: searched, Rounds: 2, NoVerdict: "it spins"}, NoVerdict, 3},
	} {
		t.Run(name, func(t *testing.T) {
			c.found.Suite = s.suite
			r := s.conclude(&c.found, time.Second, false)
			if code := r.Verdict.Code().Int(); r.Outcome.Verdict != c.want || code != c.code {
				t.Errorf("want %s with exit code %d, got %s with %d: %s", c.want, c.code, r.Outcome.Verdict, code, r.Summary.Nothing)
			}
			namesFinding := c.want == Reproduced && c.found.Races != nil
			if namesFinding != (r.Outcome.Finding != "") {
				t.Errorf("want an ID only for a finding with the log's failure, got %q", r.Outcome.Finding)
			}
		})
	}
}
