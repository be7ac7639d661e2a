package findings

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// controllerSource has a line that handles an error, and one that passes it on.
const controllerSource = `package till
func (r *Till) close() { _ = r.Update(ctx, till) }
func (r *Till) update() error {
	return r.Update(ctx, till)
}
`

// newModule returns the folder of a module that has controllerSource in till.go.
func newModule(t *testing.T) string {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "till.go"), []byte(controllerSource), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func collectorIn(module, pkg string, j *Judging) *SuiteCollector {
	return NewCollector(j, &suite.BuiltSuite{Dir: filepath.Join(module, pkg), Module: suite.Module{Dir: module}})
}

// addSearch enters a search that has run all its trials.
func addSearch(l *SuiteCollector, found races.SuiteReport) *SuiteCollector {
	found.Searched = []string{"rings"}
	found.Trials = map[races.KindName]races.TrialCount{races.OfRequests: {Planned: 2, Tried: 2}}
	l.AddSearch(&found, Limits{For: time.Minute}, false, func(l Limits) string { return fmt.Sprint("vmreplay test --budget ", l.Budget) })
	return l
}

func searched(t *testing.T, j Judging, found races.SuiteReport) *SearchOutcome {
	return Conclude(t.Context(), &j, []*SuiteCollector{addSearch(collectorIn(newModule(t), "till", &j), found)})
}

// newRace returns a race that blames the first line of a stack, if there is one.
func newRace(id string, class races.RaceClass, stack ...wire.StackLine) *races.Race {
	name := "Test" + id
	r := &races.Race{
		ID: id, Class: class, Test: wire.Test{Name: name}, Trigger: []string{"the trigger of " + id},
		Schedule: races.Schedule{Entries: []races.FaultedTest{{Name: name, Faults: fault.Schedule{{Point: "controller: update Till #1", Delay: time.Second}}}}},
	}
	if len(stack) > 0 {
		r.Cause = stack[0]
		r.Sides = []races.RaceSide{{Text: "an update", Stack: stack}}
	}
	return r
}

func newProbeFinding(id string, stack ...wire.StackLine) *races.Race {
	r := newRace(id, races.ControllerBug, stack...)
	r.Schedule.Entries[0].Faults = nil
	r.Schedule.Probe = &wire.PlannedProbe{Action: wire.ProbeDelete, Target: wire.ProbeTarget{Kind: "Service", Number: 1}}
	r.Verdict = races.ProbeVerdict{Rule: probes.UnwatchedChild, Title: "a deleted Service does not come back"}
	return r
}

func TestTheExitCodeOfASearch(t *testing.T) {
	bug := []*races.Race{newRace("aaaaaaaa", races.ControllerBug)}
	testRace := []*races.Race{newRace("bbbbbbbb", races.TestRace)}
	probed := []*races.Race{newProbeFinding("cccccccc")}
	undecided := []*races.Race{newRace("eeeeeeee", races.Undecided)}
	unfinished := []*races.Race{newRace("dddddddd", races.Undecided)}
	unfinished[0].IsUnfinished = true
	failed := []races.Failed{{Test: wire.Test{Name: "rings"}}}
	afterError := []races.Failed{{NeedsError: true}}
	onlyBugs := Judging{FailOn: finding.ControllerBugLevel}
	knowsUndecided := Judging{FailOn: finding.ControllerBugLevel, Baseline: []finding.Known{{ID: "eeeeeeee"}}}
	updatesBugs := Judging{FailOn: finding.ControllerBugLevel, AcceptsAll: true}
	knowsBug := Judging{Baseline: []finding.Known{{ID: "aaaaaaaa"}}}
	for name, c := range map[string]struct {
		judging Judging
		found   races.SuiteReport
		want    int
	}{
		"nothing fails":                           {Judging{}, races.SuiteReport{Rounds: 2}, 0},
		"no schedule has finished":                {Judging{}, races.SuiteReport{}, 3},
		"a schedule got stuck":                    {Judging{}, races.SuiteReport{Rounds: 2, Stuck: 1}, 3},
		"the suite could not be searched":         {Judging{}, races.SuiteReport{Rounds: 2, NoVerdict: "it spins"}, 3},
		"a new finding":                           {Judging{}, races.SuiteReport{Rounds: 2, Races: testRace}, 1},
		"a finding outweighs a stuck schedule":    {Judging{}, races.SuiteReport{Rounds: 2, Stuck: 1, Races: bug}, 1},
		"a known finding":                         {knowsBug, races.SuiteReport{Rounds: 2, Races: bug}, 0},
		"a baseline accepts only its own ID":      {knowsBug, races.SuiteReport{Rounds: 2, Races: testRace}, 1},
		"--fail-on lets a test's race pass":       {onlyBugs, races.SuiteReport{Rounds: 2, Races: testRace}, 0},
		"--fail-on fails a bug":                   {onlyBugs, races.SuiteReport{Rounds: 2, Races: bug}, 1},
		"--fail-on and an undecided race":         {onlyBugs, races.SuiteReport{Rounds: 2, Races: undecided}, 3},
		"a bug outweighs an undecided race":       {onlyBugs, races.SuiteReport{Rounds: 2, Races: []*races.Race{bug[0], undecided[0]}}, 1},
		"--fail-on and a known undecided race":    {knowsUndecided, races.SuiteReport{Rounds: 2, Races: undecided}, 0},
		"an update accepts an undecided race":     {updatesBugs, races.SuiteReport{Rounds: 2, Races: undecided}, 0},
		"--update-baseline accepts a finding":     {Judging{AcceptsAll: true}, races.SuiteReport{Rounds: 2, Races: bug}, 0},
		"--update-baseline accepts nothing else":  {Judging{AcceptsAll: true}, races.SuiteReport{Rounds: 2, Broken: failed}, 1},
		"an unsettled failure":                    {Judging{}, races.SuiteReport{Rounds: 2, Unsettled: failed}, 3},
		"an unsettled failure after an error":     {Judging{}, races.SuiteReport{Rounds: 2, Unsettled: afterError}, 3},
		"one that does not repeat after an error": {Judging{}, races.SuiteReport{Rounds: 2, Unrepeatable: afterError}, 3},
		"an unfinished analysis":                  {Judging{}, races.SuiteReport{Rounds: 2, Races: unfinished}, 3},
		"an unfinished analysis and a baseline":   {knowsBug, races.SuiteReport{Rounds: 2, Races: unfinished}, 3},
		"an unfinished analysis with a known ID":  {Judging{Baseline: []finding.Known{{ID: "dddddddd"}}}, races.SuiteReport{Rounds: 2, Races: unfinished}, 3},
		"an unfinished analysis and --fail-on":    {onlyBugs, races.SuiteReport{Rounds: 2, Races: unfinished}, 3},
		"an unfinished analysis and an update":    {Judging{AcceptsAll: true}, races.SuiteReport{Rounds: 2, Races: unfinished}, 3},
		"a spec that needs a second attempt":      {Judging{}, races.SuiteReport{Rounds: 2, Retried: failed}, 3},
		"a failure that does not repeat":          {Judging{}, races.SuiteReport{Rounds: 2, Unrepeatable: failed}, 3},
		"a test that fails after a refusal":       {Judging{}, races.SuiteReport{Rounds: 2, Broken: []races.Failed{{FollowsLack: true}}}, 3},
		"a test that may fail for its isolation":  {Judging{}, races.SuiteReport{Rounds: 2, Broken: []races.Failed{{IsolationDoubt: "it starts git"}}}, 3},
		"an excused failure":                      {Judging{}, races.SuiteReport{Rounds: 2, Excused: failed}, 0},
		"a probe's finding is advice":             {onlyBugs, races.SuiteReport{Rounds: 2, Races: probed}, 0},
		"a search saves no probe's finding":       {Judging{Save: true}, races.SuiteReport{Rounds: 2, Races: probed}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			if out := searched(t, c.judging, c.found); out.Verdict.Code().Int() != c.want {
				t.Errorf("want exit code %d, got %d with %+v", c.want, out.Verdict.Code().Int(), out.Verdict.Objections())
			}
		})
	}
}

func TestTheExitCodeOfAReplay(t *testing.T) {
	for _, c := range []struct {
		outcome          similar.ReplayStatus
		want, wantStrict int
	}{
		{similar.Passes, 0, 0},
		{similar.Fails, 1, 1},
		{similar.FailsNearby, 1, 1},
		{similar.FailsAnyway, 1, 1},
		{similar.Absent, 3, 1},
		{similar.Untested, 3, 1},
		{similar.Inconclusive, 3, 3},
	} {
		for isStrict, want := range map[bool]int{false: c.want, true: c.wantStrict} {
			j := &Judging{Strict: isStrict}
			l := collectorIn(newModule(t), "till", j)
			race := newRace("aaaaaaaa", races.TestRace)
			l.AddReplayed(l.Built, racefile.Of(l.Built, race), replay.Replayed{Outcome: c.outcome, Race: race, Failure: &race.Failure, Schedule: race.Schedule})
			if got := Conclude(t.Context(), j, []*SuiteCollector{l}).Verdict.Code().Int(); got != want {
				t.Errorf("outcome %v, strict %v: want exit code %d, got %d", c.outcome, isStrict, want, got)
			}
		}
	}
}

// --update-baseline removes the entries that are gone, so a search with a gap would drop a finding that is still there.
func TestOnlyASearchWithoutAGapCallsABaselineEntryGone(t *testing.T) {
	failed := []races.Failed{{Test: wire.Test{Name: "rings"}}}
	scenario := searched(t, Judging{}, races.SuiteReport{Rounds: 2}).Reports[0].Scenario
	judging := Judging{Baseline: []finding.Known{{ID: "aaaaaaaa", Scenario: scenario}}}
	for name, c := range map[string]struct {
		found  races.SuiteReport
		isGone bool
	}{
		"every schedule has passed":           {races.SuiteReport{Rounds: 2}, true},
		"a schedule got stuck":                {races.SuiteReport{Rounds: 2, Stuck: 1}, false},
		"a test fails without faults":         {races.SuiteReport{Rounds: 2, Broken: failed}, false},
		"an unsettled failure after an error": {races.SuiteReport{Rounds: 2, Unsettled: []races.Failed{{NeedsError: true}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if gone := searched(t, judging, c.found).Reports[0].Gone; (len(gone) > 0) != c.isGone {
				t.Errorf("the entry is gone: want %v, got %+v", c.isGone, gone)
			}
		})
	}
}

func TestOnlyOtherTagsExcuseAnAbsentTest(t *testing.T) {
	for want, flags := range map[int][]string{0: {"-tags=slow"}, 3: nil} {
		l := collectorIn(newModule(t), "till", &Judging{})
		f := racefile.Of(l.Built, newRace("aaaaaaaa", races.TestRace))
		f.BuildFlags = flags
		l.AddReplayed(l.Built, f, replay.Replayed{Outcome: similar.Absent, Race: &f.Race})
		if got := Conclude(t.Context(), l.Judging, []*SuiteCollector{l}).Verdict.Code().Int(); got != want {
			t.Errorf("saved with %q: want exit code %d, got %d", flags, want, got)
		}
	}
}

// The accepted race had the ID aaaaaaaa, until a spec with an equal line was added above it.
func TestAcceptanceStaysWithItsSpec(t *testing.T) {
	accepted := newRace("bbbbbbbb", races.TestRace)
	accepted.OtherIDs = races.OtherIDs{Former: "11111111", Alias: "aaaaaaaa"}
	added := newRace("cccccccc", races.TestRace)
	added.OtherIDs = races.OtherIDs{Former: "aaaaaaaa", Alias: "aaaaaaaa"}

	original := newRace("aaaaaaaa", races.TestRace)
	original.Test = accepted.Test
	original.OtherIDs.Alias = accepted.ID
	path := filepath.Join(t.TempDir(), "known.yaml")
	first := searched(t, Judging{}, races.SuiteReport{Rounds: 2, Races: []*races.Race{original}})
	if _, err := finding.UpdateBaseline(path, first.Reports, first.BaselineScope); err != nil {
		t.Fatal(err)
	}
	baseline, err := finding.ReadBaseline(path)
	if err != nil {
		t.Fatal(err)
	}
	for race, want := range map[*races.Race]int{accepted: 0, added: 1} {
		found := races.SuiteReport{Rounds: 2, Races: []*races.Race{race}}
		if got := searched(t, Judging{Baseline: baseline}, found).Verdict.Code().Int(); got != want {
			t.Errorf("%s with a baseline: want exit code %d, got %d", race.ID, want, got)
		}
		l := collectorIn(newModule(t), "till", &Judging{})
		l.kept = []*racefile.RaceFile{{Race: *original, Accepted: "for now"}}
		if got := Conclude(t.Context(), l.Judging, []*SuiteCollector{addSearch(l, found)}).Verdict.Code().Int(); got != want {
			t.Errorf("%s with a saved file: want exit code %d, got %d", race.ID, want, got)
		}
	}
	released := Judging{Baseline: []finding.Known{{ID: accepted.OtherIDs.Former}}}
	if out := searched(t, released, races.SuiteReport{Rounds: 2, Races: []*races.Race{accepted}}); !out.Verdict.Passed() {
		t.Errorf("want the entry of an earlier release to hold, got %+v", out.Verdict.Objections())
	}
}

func TestAStoredIDAcceptsEachRaceThatSharedIt(t *testing.T) {
	stored := newRace("aaaaaaaa", races.ControllerBug)
	found := races.SuiteReport{Rounds: 2}
	for _, id := range []string{"bbbbbbbb", "cccccccc"} {
		r := newRace(stored.ID, races.ControllerBug)
		r.Test.Name = "Test" + id
		r.Supersede(id, races.OtherIDs{})
		found.Races = append(found.Races, r)
	}
	l := collectorIn(newModule(t), "till", &Judging{})
	l.kept = []*racefile.RaceFile{{Race: *stored, Accepted: "for now"}}
	for name, out := range map[string]*SearchOutcome{
		"a baseline":   searched(t, Judging{Baseline: []finding.Known{{ID: stored.ID}}}, found),
		"a saved file": Conclude(t.Context(), l.Judging, []*SuiteCollector{addSearch(l, found)}),
	} {
		all := out.Reports[0].Findings
		if !out.Verdict.Passed() || len(all) != 2 || all[0].ID == all[1].ID {
			t.Errorf("%s: want two accepted findings with their own IDs, got %+v", name, all)
		}
	}
}
