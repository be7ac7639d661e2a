package gotest

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

func sampleLedger(t *testing.T, j Judging) *ledger {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	dir := t.TempDir()
	return newLedger(&Options{Judging: j}, &races.BuiltSuite{Dir: dir + "/till", Module: suite.Module{Dir: dir}})
}

func sampleRace(id string, class races.RaceClass, delay time.Duration) *races.Race {
	const name = "rings\x1b[2J\n::error::"
	return &races.Race{
		ID: id, Class: class, Test: wire.Test{Name: name}, Failure: wire.FailedAssertion{Message: "error:\n    no\n    {\n        Code: 404,\n    }\noccurred"},
		Schedule: races.Schedule{Entries: []races.FaultedTest{{Name: name, Faults: fault.Schedule{{Point: "controller: create Pod #1", Delay: delay}}}}},
	}
}

func expectOutcome(t *testing.T, l *ledger, code int, pattern string) {
	t.Helper()
	out := conclude(t.Context(), l.options, []*ledger{l})
	text := out.Text()
	if out.exitCode() != code || !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(text), " ")) || strings.Contains(text, "\x1b") || strings.Contains(text, "\n::") {
		t.Errorf("want exit code %d and %s, got %d and%s", code, pattern, out.exitCode(), text)
	}
}

func TestOutcomeOfASearch(t *testing.T) {
	bug, rare, likely := sampleRace("cccccccc", races.ControllerBug, time.Minute), sampleRace("aaaaaaaa", races.TestRace, time.Second), sampleRace("bbbbbbbb", races.Undecided, 1)
	failed, afterError := []races.Failed{{Test: bug.Test, Reason: "it counts calls"}}, []races.Failed{{NeedsError: true}}
	onlyBugs, known := Judging{FailOn: finding.ControllerBugLevel}, Judging{Baseline: []finding.Known{{ID: bug.ID, Scenario: "./till", Budget: 2}}}
	for _, c := range []struct {
		found   races.SuiteReport
		judging Judging
		code    int
		pattern string
	}{
		{races.SuiteReport{Rounds: 2, Tried: 2, Stuck: 1}, Judging{}, 0, "1 got stuck; tried 2 of the 9 .* nothing was found next .* raise --for or --budget, or select fewer tests$"},
		{races.SuiteReport{}, Judging{}, 3, "no round with faults has finished"},
		{races.SuiteReport{Rounds: 2, Stuck: 2}, Judging{}, 3, "every round"},
		{races.SuiteReport{NoVerdict: "it spins"}, Judging{}, 3, "no verdict it spins"},
		{races.SuiteReport{Rounds: 2, Broken: failed}, Judging{AcceptsAll: true}, 1, "without any fault, and was not searched"},
		{races.SuiteReport{Rounds: 2, Unsettled: failed}, known, 3, "^unsettled .* done no verdict$"},
		{races.SuiteReport{Rounds: 2, Unsettled: afterError}, Judging{}, 0, "done nothing was found; the search ended before it had analysed 1 failure"},
		{races.SuiteReport{Rounds: 2, Unrepeatable: failed}, Judging{}, 3, "^not again"},
		{races.SuiteReport{Rounds: 2, Unsettled: afterError, Excused: failed, Advice: []races.Caution{{Text: "a loop"}}}, Judging{}, 0, "injected error.*it counts calls.*advice a loop"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{rare, likely, bug}, Unsettled: failed}, onlyBugs, 1, "controller c{8}.*error: no occurred.*undecided race b{8}.*race of the test a{8}"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{rare, likely}}, onlyBugs, 0, "lets other races pass"},
		{races.SuiteReport{Rounds: 2, Races: []*races.Race{bug}}, known, 0, "0 new findings, 1 known"},
		{races.SuiteReport{Rounds: 2}, known, 0, "gone: c{8}"},
		{races.SuiteReport{Rounds: 1}, known, 0, "not found: c{8}"},
	} {
		l := sampleLedger(t, c.judging)
		c.found.Trials, c.found.Searched = 9, []string{"rings"}
		l.addSearch(&c.found, Limits{For: time.Minute}, false)
		expectOutcome(t, l, c.code, c.pattern)
	}
}

func TestOutcomeOfAReplay(t *testing.T) {
	race, moved := sampleRace("aaaaaaaa", races.TestRace, time.Second), []string{"controller: create Job #1"}
	for _, c := range []struct {
		replayed races.Replayed
		code     int
		pattern  string
	}{
		{races.Replayed{Outcome: races.Inconclusive}, 3, "the replay of a{8} got stuck"},
		{races.Replayed{Outcome: races.Absent}, 0, "is gone.* 1 saved finding could not be replayed"},
		{races.Replayed{Outcome: races.Passes, Attempts: nearby.Attempts{Unapplied: moved}}, 0, "tested nothing.* 1 saved finding could not be replayed"},
		{races.Replayed{Outcome: races.Inconclusive, Attempts: nearby.Attempts{Tried: 3, WithoutVerdict: 1}}, 3, "1 of 3 similar schedules had no verdict"},
		{races.Replayed{Outcome: races.Fails, Renamed: []races.RenamedTest{{From: "a", To: "b", Evidence: []string{"the same place"}}}}, 1, `"a" to "b", which has the same place`},
		{races.Replayed{Outcome: races.Absent, Lacks: capability.MissingSet{capability.Specs}}, 0, "the capability specs.* 1 saved finding could not be replayed"},
		{races.Replayed{Outcome: races.Absent, Missing: races.MissingTest{Reason: races.Unfocused}}, 0, "remove FIt.* 1 saved finding could not be replayed"},
		{races.Replayed{Outcome: races.FailsAnyway}, 1, "even without its faults"},
		{races.Replayed{Outcome: races.FailsNearby, Attempts: nearby.Attempts{Unapplied: moved, Tried: 1, Failed: 1}}, 1, "Trigger .*Pod.* no longer applies .*create Job.* this similar one fails"},
		{races.Replayed{Outcome: races.Passes, Attempts: nearby.Attempts{Tried: 5, LongestDelay: time.Second}, Other: &race.Failure}, 0, "5 similar schedules .* up to 1s; one fails for another cause"},
	} {
		l := sampleLedger(t, Judging{})
		c.replayed.Failure, c.replayed.Schedule = &race.Failure, race.Schedule
		c.replayed.Race = race
		l.addReplayed(l.built, racefile.Of(l.built, race), c.replayed)
		expectOutcome(t, l, c.code, c.pattern)
	}
}

func TestAFocusIsTheOnlyNoteOnItsFailure(t *testing.T) {
	run := binaryRun{SuiteResult: suite.SuiteResult{Ending: suite.Exited, ExitCode: 197}}
	if notes := run.notes(""); len(notes) != 1 || !strings.Contains(notes[0], "remove FIt") {
		t.Errorf("got %q", notes)
	}
}

func TestAReplayThatSavesDoesNotSuggestSaving(t *testing.T) {
	race := sampleRace("aaaaaaaa", races.TestRace, time.Second)
	replayed := races.Replayed{Outcome: races.FailsNearby, Race: race, Failure: &race.Failure, Schedule: race.Schedule, Renamed: []races.RenamedTest{{From: "a", To: "b"}}}
	for _, saves := range []bool{false, true} {
		l := sampleLedger(t, Judging{Save: saves})
		l.savesReplayed = saves
		l.addReplayed(l.built, racefile.Of(l.built, race), replayed)
		text := conclude(t.Context(), l.options, []*ledger{l}).Text()
		if strings.Contains(text, "--save") == saves {
			t.Errorf("with --save=%v: got %s", saves, text)
		}
	}
}

func TestSavedFindingsOutsideSuitesAreCounted(t *testing.T) {
	s := &races.BuiltSuite{Options: suite.Options{Start: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}, Dir: "/m/a", Module: suite.Module{Dir: "/m"}}
	saved := racefile.Of(s, sampleRace("aaaaaaaa", races.TestRace, time.Second)).Text()
	const file = racefile.Folder + "/aaaaaaaa.yaml"
	enterModule(t, map[string]string{"unit/p_test.go": plainFile, "gone/" + file: saved, "tagged/" + file: saved, "tagged/p_test.go": tagged("slow", suiteFile)})
	expectRun(t, "./...", false, exitPassed, `has no tests in this build.* needs -tags slow.* 2 saved findings could not be replayed`)
	expectRun(t, "./unit", false, exitPassed, `1 package of other tests$`)
}

func TestOutcomeOfASearchWithoutRequests(t *testing.T) {
	for pattern, found := range map[string]races.SuiteReport{
		"no test; skipped 1 test with nothing to vary done nothing to vary": {},
		"rounds; tried 2 of 7 stalls; skipped 1 test .* nothing was found$": {Rounds: 2, StallTrials: 7, StallsTried: 2, Searched: []string{"rings"}},
	} {
		l := sampleLedger(t, Judging{})
		found.Unvaried = []string{"adds"}
		l.addSearch(&found, Limits{Budget: 2}, false)
		expectOutcome(t, l, exitPassed, pattern)
	}
}
