package summary

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// partialSearch has run a quarter of its trials and of its rounds.
func partialSearch() races.SuiteReport {
	return races.SuiteReport{
		Rounds: 10, RoundsLeft: 30, Trials: map[races.KindName]races.TrialCount{races.OfRequests: {Planned: 10, Tried: 10}, races.OfStalls: {Planned: 80, Tried: 13}, races.OfClock: {Planned: 10, Tried: 2}}, Searched: []string{"rings"},
	}
}

func collected(t *testing.T, found races.SuiteReport, limits findings.Limits, interrupted bool, took time.Duration) *findings.SuiteCollector {
	l := sampleCollector(t, findings.Judging{})
	l.AddSearch(&found, limits, interrupted, searchCommand)
	l.RecordDuration(took, limits)
	findings.RecordShard([]*findings.SuiteCollector{l}, limits)
	return l
}

func concluded(t *testing.T, all ...*findings.SuiteCollector) *SearchText {
	return OfSearch(findings.Conclude(t.Context(), all[0].Judging, all))
}

func expectText(t *testing.T, out *SearchText, pattern string) {
	t.Helper()
	if text := strings.Join(strings.Fields(out.Text()), " "); !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("want %s, got %s", pattern, text)
	}
}

func TestTheSummaryOfASearchIsFourLines(t *testing.T) {
	found := partialSearch()
	found.Probes = races.ProbeCounts{Planned: 9, Tried: 4, NotProbed: map[string][]string{"the test does not pass alone": {"rings"}}}
	l := collected(t, found, findings.Limits{For: time.Minute}, false, time.Minute)
	const want = `
done       nothing was found so far
tried      10 schedules of 1 test, and 3 probes
not tried  75% of the planned faults; 5 probes; 1 probe that could not take every step
next       to try all planned faults, run the same command with --for 5m
`
	if got := concluded(t, l).Text(); got != want {
		t.Errorf("want%s\ngot%s", want, got)
	}
	l.Judging.Layout.Verbose = true
	expectText(t, concluded(t, l), "^searched .* 10 of 10 request faults, 13 of 80 stalls, and 2 of 10 clock faults; the rest needs about 30 schedules "+
		"probed .* ran 4 of 9 probes; not probed: 1 because the test does not pass alone, .* done nothing")
}

func TestACompleteSearchSaysSo(t *testing.T) {
	whole := races.SuiteReport{Rounds: 10, Trials: map[races.KindName]races.TrialCount{races.OfRequests: {Planned: 10, Tried: 10}}, Searched: []string{"rings"}}
	timed := findings.Limits{For: time.Minute}
	expectText(t, concluded(t, collected(t, whole, timed, false, time.Minute), collected(t, whole, timed, false, time.Minute)),
		"^done nothing was found tried 20 schedules of 2 tests in 2 suites not tried nothing that was planned next .* another --seed$")
}

func ofRequests(planned, tried int) map[races.KindName]races.TrialCount {
	return map[races.KindName]races.TrialCount{races.OfRequests: {Planned: planned, Tried: tried}}
}

func TestTheNextStepFollowsWhatIsLeft(t *testing.T) {
	// Each search has run 4 schedules, and one of its 100 trials.
	for name, c := range map[string]struct {
		tests      []string
		roundsLeft int
		limits     findings.Limits
		took       time.Duration
		want       string
	}{
		"minutes":              {[]string{"a", "b"}, 36, findings.Limits{For: time.Minute}, time.Minute, "all planned faults, run the same command with --for 11m$"},
		"days":                 {[]string{"a", "b"}, 4000, findings.Limits{For: time.Minute}, 2 * time.Minute, "select fewer tests, .* --for 10m$"},
		"days for one test":    {[]string{"a"}, 4000, findings.Limits{For: time.Minute}, 2 * time.Minute, "more faults, run the same command with --for 10m$"},
		"a long search of one": {[]string{"a"}, 4000, findings.Limits{For: time.Hour}, time.Hour, "another --seed$"},
		"the rest of a night":  {[]string{"a", "b"}, 2, findings.Limits{For: time.Hour}, time.Hour, "all planned faults, run the same command with --for 99m$"},
		"a huge budget":        {[]string{"a", "b"}, 40_000, findings.Limits{Budget: 4}, time.Minute, "select fewer tests, .* --for 10m$"},
		"a budget of one test": {[]string{"a"}, 40_000, findings.Limits{Budget: 4}, time.Minute, "--for 10m without --budget$"},
	} {
		t.Run(name, func(t *testing.T) {
			found := races.SuiteReport{Rounds: 4, RoundsLeft: c.roundsLeft, Trials: ofRequests(100, 1), Searched: c.tests}
			expectText(t, concluded(t, collected(t, found, c.limits, false, c.took)), "not tried 99% of the planned faults next .*"+c.want)
		})
	}
	onlyProbes := races.SuiteReport{Rounds: 4, Trials: ofRequests(1, 1), Probes: races.ProbeCounts{Planned: 3}}
	expectText(t, concluded(t, collected(t, onlyProbes, findings.Limits{For: time.Minute}, false, time.Minute)), "not tried 3 probes next .* a longer --for$")
}

func TestAnInterruptedSearchSaysSo(t *testing.T) {
	expectText(t, concluded(t, collected(t, partialSearch(), findings.Limits{Budget: 20}, true, 10*time.Second)),
		"^done .*; the search was stopped early .* --for 44s without --budget$")
}

func TestTheResultOfABudgetHasNoWallTime(t *testing.T) {
	for _, took := range []time.Duration{time.Second, time.Hour} {
		out := concluded(t, collected(t, partialSearch(), findings.Limits{Budget: 10}, false, took))
		expectText(t, out, "run the same command with --budget 40$")
		if seconds := out.Reports[0].Suite.Seconds; seconds != 0 {
			t.Errorf("want no duration in the report, got %v", seconds)
		}
	}
}

func TestOnlyMergedShardsHaveAShare(t *testing.T) {
	var shards []*finding.Report
	for shard := 1; shard <= 2; shard++ {
		found := races.SuiteReport{Rounds: 5, RoundsLeft: 30, Trials: map[races.KindName]races.TrialCount{races.OfClock: {Planned: 40, Tried: 5}}, Searched: []string{"rings"}}
		out := concluded(t, collected(t, found, findings.Limits{Budget: 10, Shard: shard, Shards: 2}, false, time.Minute))
		expectText(t, out, `not tried all that is not in shard \d/2 next .* vmreplay merge$`)
		out.Reports[0].Path = "./till"
		shards = append(shards, out.Reports[0])
	}
	merged, err := finding.Merge(shards)
	if err != nil {
		t.Fatal(err)
	}
	out, err := findings.Merge(t.Context(), findings.Judging{}, merged)
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, OfSearch(out), "not tried 75% of the planned faults next .* --budget 40$")
}

func TestAFlakeThatIsNotReproducedGetsATimeLimit(t *testing.T) {
	found := partialSearch()
	found.Suite = sampleCollector(t, findings.Judging{}).Built
	r := findings.Report(&found, "rings", "vmreplay reproduce")
	r.Budget = 0
	var summary render.Summary
	findings.AddCoverage(&summary, r, 20*time.Second)
	if len(summary.Next) != 1 || !strings.HasSuffix(summary.Next[0], "--for 88s") || summary.Sections[0].Text != "75% of the planned faults" {
		t.Errorf("want three quarters untried, and 88s for all, got %+v", summary)
	}
}

func TestTheSummarySaysWhatAllSearchesHaveCovered(t *testing.T) {
	for progress, pattern := range map[races.PlanProgress]string{
		{Searches: 1, Covered: 25, Current: 25}:                      `1 test not tried 75% of the planned faults next run the same command again, which continues`,
		{Searches: 3, EarlierRounds: 20, Covered: 70, Current: 70}:   `3 searches together have tried 70 of 100 planned faults not tried 30% of the planned faults`,
		{Searches: 6, EarlierRounds: 50, Covered: 100, Current: 20}:  `nothing was found so far .* completed the plan not tried 80% of the planned faults with the present code next .* longest ago`,
		{Searches: 5, EarlierRounds: 40, Covered: 100, Current: 100}: `5 searches together have completed the plan not tried nothing that was planned next the plan is complete`,
	} {
		found := partialSearch()
		found.Progress = progress
		expectText(t, concluded(t, collected(t, found, findings.Limits{For: time.Minute}, false, time.Minute)), pattern)
	}
}

func TestShardsWithMemoriesMergeWhateverTheirRounds(t *testing.T) {
	var reports []*finding.Report
	for shard, covered := range []int{30, 40} {
		found := partialSearch()
		found.Rounds += shard
		found.Progress = races.PlanProgress{Searches: 2, EarlierRounds: 7, Covered: covered, Current: covered}
		limits := findings.Limits{For: time.Minute, Shard: shard + 1, Shards: 2}
		report := concluded(t, collected(t, found, limits, false, time.Minute)).Reports[0]
		report.Path = "./till" // each collector has a folder of its own
		reports = append(reports, report)
	}
	merged, err := finding.Merge(reports)
	if err != nil {
		t.Fatal(err)
	}
	out, err := findings.Merge(t.Context(), findings.Judging{}, merged)
	if err != nil {
		t.Fatal(err)
	}
	expectText(t, OfSearch(out), `21 schedules of 1 test; 2 searches together have tried 70 of 100 planned faults`)
}

func TestASearchThatReliesOnEarlierOnesCallsNoFindingGone(t *testing.T) {
	for searches, wantGone := range map[int]int{1: 1, 2: 0} {
		found := partialSearch()
		found.Progress = races.PlanProgress{Searches: searches, Covered: 100}
		l := collected(t, found, findings.Limits{For: time.Minute}, false, time.Minute)
		l.Judging.Baseline = []finding.Known{{ID: "12345678", Scenario: l.Built.Package(), Budget: 1}}
		if gone := concluded(t, l).Reports[0].Gone; len(gone) != wantGone {
			t.Errorf("search %d: expected %d findings that are gone, found %v", searches, wantGone, gone)
		}
	}
}
