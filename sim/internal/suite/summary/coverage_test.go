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
		Rounds: 10, RoundsLeft: 30, Trials: 10, Tried: 10, StallTrials: 80, StallsTried: 13, ClockTrials: 10, ClocksTried: 2, Searched: []string{"rings"},
	}
}

func collected(t *testing.T, found races.SuiteReport, limits findings.Limits, interrupted bool, took time.Duration) *findings.SuiteCollector {
	l := sampleCollector(t, findings.Judging{})
	l.AddSearch(&found, limits, interrupted, searchCommand)
	l.RecordDuration(took, limits)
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

func TestTheEndOfASearchSaysWhatIsLeft(t *testing.T) {
	timed := findings.Limits{For: time.Minute}
	expectText(t, concluded(t, collected(t, partialSearch(), timed, false, time.Minute)),
		"13 of 80 stalls, and 2 of 10 clock faults covered 25% of the planned trials; the rest needs about 30 rounds, or 3m at this pace "+
			"done nothing was found in 25% of the planned trials next to cover all planned trials, search with --for 5m$")
	expectText(t, concluded(t, collected(t, partialSearch(), findings.Limits{Budget: 20}, true, 10*time.Second)),
		"or 30s at this pace done .*; the search was stopped early next .* --for 44s without --budget$")

	whole := races.SuiteReport{Rounds: 10, Trials: 10, Tried: 10}
	expectText(t, concluded(t, collected(t, whole, timed, false, time.Minute)), "covered 100% of the planned trials done nothing was found$")
	large := races.SuiteReport{Rounds: 2, RoundsLeft: 398, StallTrials: 40_000, StallsTried: 200}
	expectText(t, concluded(t, collected(t, whole, timed, false, time.Minute), collected(t, large, timed, false, time.Minute)),
		"covered less than 1% of the planned trials; the rest needs about 398 rounds, or 4h at this pace .* --for 4h$")
}

func TestTheResultOfABudgetHasNoWallTime(t *testing.T) {
	for _, took := range []time.Duration{time.Second, time.Hour} {
		out := concluded(t, collected(t, partialSearch(), findings.Limits{Budget: 10}, false, took))
		expectText(t, out, "the rest needs about 30 rounds done .* search with --budget 40$")
		if seconds := out.Reports[0].Suite.Seconds; seconds != 0 {
			t.Errorf("want no duration in the report, got %v", seconds)
		}
	}
}

func TestOnlyMergedShardsHaveAShare(t *testing.T) {
	var shards []*finding.Report
	for shard := 1; shard <= 2; shard++ {
		found := races.SuiteReport{Rounds: 5, RoundsLeft: 30, ClockTrials: 40, ClocksTried: 5, Searched: []string{"rings"}}
		out := concluded(t, collected(t, found, findings.Limits{Budget: 10, Shard: shard, Shards: 2}, false, time.Minute))
		expectText(t, out, "5 of 40 clock faults done nothing was found$")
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
	expectText(t, OfSearch(out), "covered 25% of the planned trials; the rest needs about 30 rounds done .* --budget 40$")
}

func TestAFlakeThatIsNotReproducedGetsATimeLimit(t *testing.T) {
	found := partialSearch()
	found.Suite = sampleCollector(t, findings.Judging{}).Built
	r := findings.Report(&found, "rings", "vmreplay reproduce")
	r.Budget = 0
	var summary render.Summary
	findings.AddCoverage(&summary, r, 20*time.Second)
	if len(summary.Next) != 1 || !strings.HasSuffix(summary.Next[0], "--for 88s") || !strings.HasSuffix(summary.Sections[0].Text, "60s at this pace") {
		t.Errorf("want 60s for the rest and 88s for all, got %+v", summary)
	}
}
