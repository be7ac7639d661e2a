package summary

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func sampleCollector(t *testing.T, j findings.Judging) *findings.SuiteCollector {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	dir := t.TempDir()
	return findings.NewCollector(&j, &suite.BuiltSuite{Dir: dir + "/till", Module: suite.Module{Dir: dir}})
}

func searchCommand(l findings.Limits) string { return fmt.Sprint("vmreplay test --budget ", l.Budget) }

func sampleRace(id string, class races.RaceClass, delay time.Duration) *races.Race {
	const name = "rings\x1b[2J\n::error::"
	return &races.Race{
		ID: id, Class: class, Test: wire.Test{Name: name}, Failure: wire.FailedAssertion{Message: "error:\n    no\n    {\n        Code: 404,\n    }\noccurred"},
		Schedule: races.Schedule{Entries: []races.FaultedTest{{Name: name, Faults: fault.Schedule{{Point: "controller: create Pod #1", Delay: delay}}}}},
	}
}

func expectOutcome(t *testing.T, l *findings.SuiteCollector, code int, pattern string) {
	t.Helper()
	out := OfSearch(findings.Conclude(t.Context(), l.Judging, []*findings.SuiteCollector{l}))
	text := out.Text()
	if out.Verdict.Code().Int() != code || !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(text), " ")) || strings.Contains(text, "\x1b") || strings.Contains(text, "\n::") {
		t.Errorf("want exit code %d and %s, got %d and%s", code, pattern, out.Verdict.Code().Int(), text)
	}
}

func TestOutcomeOfASearch(t *testing.T) {
	bug, rare, likely := sampleRace("cccccccc", races.ControllerBug, time.Minute), sampleRace("aaaaaaaa", races.TestRace, time.Second), sampleRace("bbbbbbbb", races.Undecided, 1)
	failed, afterError := []races.Failed{{Test: bug.Test, Reason: "it counts calls"}}, []races.Failed{{NeedsError: true}}
	onlyBugs, known := findings.Judging{FailOn: finding.ControllerBugLevel}, findings.Judging{Baseline: []finding.Known{{ID: bug.ID, Scenario: "./till", Budget: 2}}}
	for _, c := range []struct {
		found   races.SuiteReport
		judging findings.Judging
		code    int
		pattern string
	}{
		{races.SuiteReport{Rounds: 2, Stuck: 1}, findings.Judging{}, 3, "1 of 2 schedules got stuck.* done no verdict tried .*; 1 schedule that got stuck next remove the reason"},
		{races.SuiteReport{Rounds: 2}, findings.Judging{}, 0, "^done nothing was found so far tried 2 schedules of 1 test not tried 78% of the planned faults next .* or select fewer tests$"},
		{races.SuiteReport{}, findings.Judging{}, 3, "no schedule with faults has finished.* tried no schedule with faults"},
		{races.SuiteReport{Rounds: 2, Stuck: 2}, findings.Judging{}, 3, "every schedule"},
		{races.SuiteReport{NoVerdict: "it spins"}, findings.Judging{}, 3, "no verdict it spins"},
		{races.SuiteReport{Rounds: 2, Broken: failed}, findings.Judging{AcceptsAll: true}, 1, "without any fault, and was not searched.* next fix the broken test"},
		{races.SuiteReport{Rounds: 2, Unsettled: failed}, known, 3, "^unsettled .* done no verdict: the search ended before it had analysed 1 failure tried"},
		{races.SuiteReport{Rounds: 2, Unsettled: afterError}, findings.Judging{}, 3, "done no verdict: the search ended before it had analysed 1 failure tried"},
		{races.SuiteReport{Rounds: 2, Unrepeatable: afterError}, findings.Judging{}, 3, "done no verdict: 1 failure did not repeat tried"},
		{races.SuiteReport{Rounds: 2, Excused: failed}, findings.Judging{}, 0, "done no finding, but the search has excused 1 failure tried"},
		{races.SuiteReport{Rounds: 2, Retried: failed}, findings.Judging{}, 3, "only at a later attempt.* done no verdict .*; 1 spec whose first attempt fails"},
		{races.SuiteReport{Rounds: 2, Advice: []races.ControllerAdvice{{Text: "a loop"}}}, findings.Judging{}, 0, "done no finding; see the advice above tried"},
		{races.SuiteReport{Rounds: 2, Unrepeatable: failed}, findings.Judging{}, 3, "^not again"},
		{races.SuiteReport{Rounds: 2, Unsettled: afterError, Excused: failed, Advice: []races.ControllerAdvice{{Text: "a loop"}}}, findings.Judging{}, 3, "injected error.*it counts calls.*advice a loop"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{rare, likely, bug}, Unsettled: failed}, onlyBugs, 1, "controller c{8}.*error: no occurred.*undecided race b{8}.*race of the test a{8}"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{rare}}, onlyBugs, 0, "lets other races pass"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{rare, likely}}, onlyBugs, 3, "done no verdict; 2 new .* cannot judge 1 undecided race .* next judge .* show b{8}"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{bug}}, known, 0, "0 new findings, 1 known"},
		{races.SuiteReport{Rounds: 2}, known, 0, "gone: c{8}"},
		{races.SuiteReport{Rounds: 1}, known, 0, "not found: c{8}"},
	} {
		l := sampleCollector(t, c.judging)
		c.found.Trials = map[races.KindName]races.TrialCount{races.OfRequests: {Planned: 9, Tried: c.found.Rounds}}
		c.found.Searched = []string{"rings"}
		l.AddSearch(&c.found, findings.Limits{For: time.Minute}, false, searchCommand)
		expectOutcome(t, l, c.code, c.pattern)
	}
}

func TestOutcomeOfAReplay(t *testing.T) {
	race, moved := sampleRace("aaaaaaaa", races.TestRace, time.Second), []string{"controller: create Job #1"}
	for _, c := range []struct {
		replayed replay.Replayed
		code     int
		pattern  string
	}{
		{replay.Replayed{Outcome: similar.Inconclusive}, 3, "the replay of a{8} got stuck"},
		{replay.Replayed{Outcome: similar.Absent}, 3, "is gone.* 1 saved finding could not be replayed"},
		{replay.Replayed{Outcome: similar.Untested, Attempts: similar.Attempts{Unapplied: moved}}, 3, "tested nothing.* 1 saved finding could not be replayed"},
		{replay.Replayed{Outcome: similar.Inconclusive, Attempts: similar.Attempts{Tried: 3, WithoutVerdict: 1}}, 3, "1 of 3 similar schedules had no verdict"},
		{replay.Replayed{Outcome: similar.Fails, Renamed: []replay.RenamedTest{{From: "a", To: "b", Evidence: []string{"the same place"}}}}, 1, `"a" to "b", which has the same place`},
		{replay.Replayed{Outcome: similar.Absent, Lacks: capability.MissingSet{capability.Specs}}, 3, "the capability specs.* 1 saved finding could not be replayed"},
		{replay.Replayed{Outcome: similar.Absent, Missing: replay.MissingTest{Reason: replay.Unfocused}}, 3, "remove FIt.* 1 saved finding could not be replayed"},
		{replay.Replayed{Outcome: similar.FailsAnyway}, 1, "even without its faults"},
		{replay.Replayed{Outcome: similar.FailsNearby, Attempts: similar.Attempts{Unapplied: moved, Tried: 1, Failed: 1}}, 1, "Trigger .*Pod.* no longer applies .*create Job.* this similar one fails"},
		{replay.Replayed{Outcome: similar.Passes, Attempts: similar.Attempts{Tried: 5, LongestDelay: time.Second}, Other: &race.Failure}, 0, "5 similar schedules .* up to 1s; one fails for another cause"},
	} {
		l := sampleCollector(t, findings.Judging{})
		c.replayed.Failure, c.replayed.Schedule = &race.Failure, race.Schedule
		c.replayed.Race = race
		l.AddReplayed(l.Built, racefile.Of(l.Built, race), c.replayed)
		expectOutcome(t, l, c.code, c.pattern)
	}
}

func TestAReplayThatSavesDoesNotSuggestSaving(t *testing.T) {
	race := sampleRace("aaaaaaaa", races.TestRace, time.Second)
	replayed := replay.Replayed{Outcome: similar.FailsNearby, Race: race, Failure: &race.Failure, Schedule: race.Schedule, Renamed: []replay.RenamedTest{{From: "a", To: "b"}}}
	for _, saves := range []bool{false, true} {
		l := sampleCollector(t, findings.Judging{Save: saves})
		l.SavesReplayed = saves
		l.AddReplayed(l.Built, racefile.Of(l.Built, race), replayed)
		text := OfSearch(findings.Conclude(t.Context(), l.Judging, []*findings.SuiteCollector{l})).Text()
		if strings.Contains(text, "--save") == saves {
			t.Errorf("with --save=%v: got %s", saves, text)
		}
	}
}

func TestOutcomeOfASearchWithoutRequests(t *testing.T) {
	for pattern, found := range map[string]races.SuiteReport{
		"^done nothing to vary.* not tried 1 test with nothing to vary next search tests that": {},
		"not tried 72% of the planned faults; 1 test with nothing to vary next":                {Rounds: 2, Trials: map[races.KindName]races.TrialCount{races.OfStalls: {Planned: 7, Tried: 2}}, Searched: []string{"rings"}},
	} {
		l := sampleCollector(t, findings.Judging{})
		found.Unvaried = []string{"adds"}
		l.AddSearch(&found, findings.Limits{Budget: 2}, false, searchCommand)
		expectOutcome(t, l, 0, pattern)
	}
}

func TestAPlannedSearchWithoutAResultHasNoVerdict(t *testing.T) {
	l := sampleCollector(t, findings.Judging{})
	l.PlanSearch()
	expectOutcome(t, l, 3, "the search: not started.* done no verdict$")
}
