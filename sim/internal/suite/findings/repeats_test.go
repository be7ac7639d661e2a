package findings

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

var (
	ignoresError = wire.StackLine{File: "till.go", Line: 2, Function: "(*Till).close"}
	returnsError = wire.StackLine{File: "till.go", Line: 4, Function: "(*Till).update"}
)

func inReconcile(line int) wire.StackLine {
	return wire.StackLine{File: "reconcile.go", Line: line, Function: "(*Till).Reconcile"}
}

func inTests(function string, line int) wire.StackLine {
	return wire.StackLine{File: "till_test.go", Line: line, Function: function}
}

func printedIDs(out *SearchOutcome) string {
	var ids []string
	for _, f := range out.Summary.Findings {
		ids = append(ids, f.ID)
	}
	slices.Sort(ids)
	return strings.Join(ids, " ")
}

func TestFindingsWithOneLineToChangeArePrintedAsOne(t *testing.T) {
	const bug, test, undecided = races.ControllerBug, races.TestRace, races.Undecided
	failingAt := func(line int, r *races.Race) *races.Race {
		r.Failure.Place = inTests("TestA", line)
		return r
	}
	refused := func(r *races.Race) *races.Race {
		r.Schedule = r.Schedule.WithFaults(0, fault.Schedule{{Point: "controller: update Till #1", Effect: fault.Status(http.StatusInternalServerError)}})
		return r
	}
	for name, c := range map[string]struct {
		found []*races.Race
		want  string
	}{
		"one line, reached from two callers": {
			[]*races.Race{newRace("a", bug, ignoresError, inReconcile(10)), newRace("b", bug, ignoresError, inReconcile(20))}, "a"},
		"two lines of one function of the controller": {
			[]*races.Race{newRace("a", bug, inReconcile(10)), newRace("b", bug, inReconcile(20))}, "a b"},
		"two callers of a line that only returns the error": {
			[]*races.Race{newRace("a", bug, returnsError, inReconcile(10)), newRace("b", bug, returnsError, inReconcile(20)), newRace("c", bug, returnsError, inReconcile(20))}, "a b"},
		"two lines of one helper": {
			[]*races.Race{newRace("a", test, inTests("expectReady", 5), inTests("TestA", 30)), newRace("b", test, inTests("expectReady.func1", 7), inTests("TestB", 40))}, "a"},
		"two lines of one test": {
			[]*races.Race{newRace("a", test, inTests("TestA.func1", 31), inTests("TestA", 30)), newRace("b", test, inTests("TestA.func2", 36), inTests("TestA", 35))}, "a b"},
		"two specs": {
			[]*races.Race{newRace("a", test, inTests("init.func1", 31), inTests("poll", 5)), newRace("b", test, inTests("init.func2", 36), inTests("poll", 5))}, "a b"},
		"an undecided race joins a decided one": {
			[]*races.Race{newRace("a", undecided, inTests("TestA", 30)), newRace("b", test, inTests("TestA", 30))}, "b"},
		"an undecided race does not join two classes": {
			[]*races.Race{newRace("a", undecided, ignoresError), newRace("b", test, ignoresError), newRace("c", bug, ignoresError)}, "b c"},
		"undecided races at one line and assertion": {
			[]*races.Race{failingAt(30, newRace("a", undecided, ignoresError)), failingAt(30, newRace("b", undecided, ignoresError))}, "a"},
		"undecided races at one line and two assertions": {
			[]*races.Race{failingAt(30, newRace("a", undecided, ignoresError)), failingAt(40, newRace("b", undecided, ignoresError))}, "a b"},
		"an undecided delay and an undecided error at one line": {
			[]*races.Race{newRace("a", undecided, ignoresError), refused(newRace("b", undecided, ignoresError))}, "a b"},
		"an undecided delay and a dropped error at one line": {
			[]*races.Race{newRace("a", undecided, ignoresError), refused(newRace("b", bug, ignoresError))}, "a b"},
		"two probes at one line": {
			[]*races.Race{newProbeFinding("a", ignoresError), newProbeFinding("b", ignoresError)}, "a b"},
		"no blamed line": {
			[]*races.Race{newRace("a", undecided), newRace("b", undecided)}, "a b"},
	} {
		t.Run(name, func(t *testing.T) {
			out := searched(t, Judging{}, races.SuiteReport{Rounds: 2, Races: c.found})
			if got := printedIDs(out); got != c.want {
				t.Errorf("want the findings %q, got %q", c.want, got)
			}
			if got := len(out.Reports[0].Findings); got != len(c.found) {
				t.Errorf("want all %d IDs in the report, got %d", len(c.found), got)
			}
		})
	}
}

func TestAFindingNamesItsRepeatsInOtherSuites(t *testing.T) {
	module, j := newModule(t), &Judging{}
	suiteWith := func(id string) *SuiteCollector {
		return addSearch(collectorIn(module, id, j), races.SuiteReport{Rounds: 2, Races: []*races.Race{newRace(id, races.ControllerBug, ignoresError)}})
	}
	out := Conclude(t.Context(), j, []*SuiteCollector{suiteWith("aaaaaaaa"), suiteWith("bbbbbbbb")})
	if got := printedIDs(out); got != "aaaaaaaa" {
		t.Fatalf("want one finding, got %q", got)
	}
	f := out.Summary.Findings[0]
	if text := f.Text(); !strings.Contains(text, "the same cause gives bbbbbbbb (Testbbbbbbbb)") || !slices.Contains(f.Also, "when the trigger of bbbbbbbb") {
		t.Errorf("want the ID and the trigger of the repeat, got %q and\n%s", f.Also, text)
	}
	if first := out.Reports[0].Findings[0]; first.Notes != nil || first.Also != nil || len(out.Reports[1].Findings) != 1 {
		t.Errorf("want the reports unchanged, got %+v", first)
	}
}

func TestAKnownFindingHidesNoNewRepeat(t *testing.T) {
	found := []*races.Race{newRace("a", races.ControllerBug, ignoresError), newRace("b", races.ControllerBug, ignoresError)}
	out := searched(t, Judging{Baseline: []finding.Known{{ID: "a"}}}, races.SuiteReport{Rounds: 2, Races: found})
	if got := printedIDs(out); got != "a b" || out.Verdict.Passed() {
		t.Errorf("want both findings and a failure, got %q and %v", got, out.Verdict.Result())
	}
}
