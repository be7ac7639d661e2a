package command

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

const fixturesDir = "../../../../../fixtures/examples"

// reportedMistakes are the mistakes that have a file in fixtures/examples/reports, each after its program.
var reportedMistakes = []string{
	"operator forgets", "operator stale", "operator hasty", "operator half", "operator order", "operator deaf",
	"webapp node-error-dropped", "webapp conflict-event-dropped", "webapp nil-field", "webapp missing-verb",
}

func optionsFor(t *testing.T, program, mistake string) *pipeline.Options {
	return &pipeline.Options{
		Dir: filepath.Join(fixturesDir, program), Choice: discover.Options{Args: []string{"--mistake=" + mistake}}, Upgrade: pipeline.UpgradeOptions{From: pipeline.NoUpgrade},
		Search:   &explore.Session{T: t, Jobs: 1, Histories: campaign.HistoriesByBudget, Options: faults.Options{Budget: campaign.DefaultBudget}},
		OnNotice: func(render.Notice) {}, OnFinding: func(string) {},
	}
}

// guidedRuns returns how many histories and schedules reproduce runs until it has the reported bug.
func guidedRuns(t *testing.T, program, mistake string) int {
	file := filepath.Join(fixturesDir, "reports", mistake+".md")
	report, err := (&bugreport.ReportFiles{Paths: []string{file}}).Report()
	if err != nil {
		t.Fatal(err)
	}
	request := &directed.LogQuery{Report: report, Budget: directed.DefaultBudget, OnSection: func(render.Section) {}, OnProgress: func(faults.SearchProgress) {}}
	result, err := Reproduce(t.Context(), optionsFor(t, program, mistake), request, file)
	if err != nil || result.Outcome.Verdict != directed.Reproduced {
		t.Fatalf("%s: got %+v, %v", mistake, result, err)
	}
	return result.Outcome.Runs
}

// unguidedRuns returns how many histories and schedules try runs until its first finding.
func unguidedRuns(t *testing.T, program, mistake string) int {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	o := optionsFor(t, program, mistake)
	o.OnFinding = func(string) { stop() }
	s, err := pipeline.OpenBest(ctx, o, pipeline.Role{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	created, err := s.CreateSamples(0)
	if err != nil {
		t.Fatal(err)
	}
	histories := 0
	err = s.DoAll(func(task *loop.T) {
		campaign.FollowHistories(task, func(*loop.T, *history.Scenario, *run.Result) { histories++ })
		pipeline.Search(s, created)(task)
	})
	if ctx.Err() == nil {
		t.Fatalf("%s: no finding, %v", mistake, err)
	}
	return histories + finding.Summarize(pipeline.Conclude(s).Result().Reports).Schedules
}

// BenchmarkReproduce reports the median number of runs to a reported bug, as a share of the median of try.
func BenchmarkReproduce(b *testing.B) {
	b.Setenv("XDG_CACHE_HOME", b.TempDir())
	body := func(t *testing.T) {
		for b.Loop() {
			var guided, unguided []int
			for _, entry := range reportedMistakes {
				program, mistake, _ := strings.Cut(entry, " ")
				with, without := guidedRuns(t, program, mistake), unguidedRuns(t, program, mistake)
				b.Logf("%s: %d runs, and %d without the report", mistake, with, without)
				guided, unguided = append(guided, with), append(unguided, without)
			}
			b.ReportMetric(median(guided)/median(unguided), "guided/unguided")
		}
	}
	// A run needs a *testing.T for its bubble.
	if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "runs", F: body}}) {
		b.Fail()
	}
}

func median(values []int) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return float64(sorted[(len(sorted)-1)/2]+sorted[len(sorted)/2]) / 2
}
