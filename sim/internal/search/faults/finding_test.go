package faults

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// abandonedAfter searches the scenario web until a schedule fails. The analysis of that failure gets a number of runs.
// The search is then stopped, and further runs are abandoned.
func abandonedAfter(t *testing.T, runs int, o Options) (*Search, *finding.Report) {
	t.Helper()
	ctx, abandon := stop.After(t.Context(), time.Hour)
	defer abandon()
	p := player(t, "none")
	play, simulate, failed := p.Runner()[0], p.simulate, false
	p.simulate = func(s *run.LoadedScenario, variant string, builtIn []run.RunnableController, programs run.Runner, c loop.Case) *run.Result {
		if stop.Aborted(ctx) {
			t.Error("a run begins although runs are abandoned")
		}
		if !failed {
			return simulate(s, variant, builtIn, programs, c)
		}
		if runs--; runs >= 0 {
			return simulate(s, variant, builtIn, programs, c)
		}
		abandon()
		return loop.Skipped(nil).Result
	}
	o.Budget = 1000
	s := NewSearch(p, WorkerSet{func(schedule fault.Schedule) (*ScheduleOutcome, error) {
		outcome, err := play(schedule)
		failed = failed || outcome.Red
		return outcome, err
	}}, o)
	r, err := s.Do(ctx)
	if err != nil || len(r.Findings) != 1 || len(r.NoVerdict)+len(r.Unfinished) > 0 {
		t.Fatalf("want one finding and nothing else, got %+v, %v", r, err)
	}
	return s, r
}

func TestAFailureIsReportedAndSavedAfterRunsAreAbandoned(t *testing.T) {
	for _, c := range []struct {
		runs   int
		note   string
		hasRun bool
	}{
		{0, "before this failure was confirmed", false},
		{1, "before this failure was shrunk", true},
		{2, "before this failure was shrunk", true},
	} {
		t.Run(fmt.Sprint(c.runs, " runs"), func(t *testing.T) {
			announced := 0
			s, r := abandonedAfter(t, c.runs, Options{Found: func(*finding.Finding) { announced++ }})
			f := &r.Findings[0]
			if text := r.View(f).Text(); announced != 1 || r.New() != 1 || len(f.Notes) != 1 || !strings.Contains(f.Notes[0], c.note) {
				t.Errorf("want a new finding with the note %q, got %d new, %d announced:\n%s", c.note, r.New(), announced, text)
			}
			if hasRun := f.Account.Title != "" && f.Consequence != 0; hasRun != c.hasRun || len(f.Schedule) == 0 || f.Message == "" {
				t.Errorf("want a schedule, a message and the account of a run = %t, got %+v", c.hasRun, f)
			}
			_, source := open(t)
			if err := s.Write(f, source, t.TempDir()); err != nil {
				t.Fatal(err)
			}
			saved, _, err := read(f.File)
			if err != nil {
				t.Fatal(err)
			}
			if again := sim.Run(t, saved, "none", sim.Options{Subjects: []run.RunnableController{web}}); !slices.Contains(again.Failed(), f.Cause.Check) {
				t.Errorf("the saved scenario fails %v, want %s", again.Failed(), f.Cause.Check)
			}
		})
	}
}

func TestAnUnshrunkFailureMayBeInTheBaseline(t *testing.T) {
	_, r := abandonedAfter(t, 0, Options{Baseline: []finding.Known{{ID: "0000000a"}}})
	f := r.Findings[0]
	if r.New() != 0 || f.Doubt != "more time to tell whether it is new" {
		t.Errorf("want a doubtful finding, got %+v", f)
	}
	if _, r = abandonedAfter(t, 0, Options{Baseline: []finding.Known{{ID: f.ID}}}); r.Findings[0].Known == nil || r.Findings[0].Doubt != "" {
		t.Errorf("want a known finding, got %+v", r.Findings[0])
	}
}

func TestAnUnshrunkFailureJoinsTheFindingThatLooksTheSame(t *testing.T) {
	failure := func(id, title string) *finding.Finding {
		return &finding.Finding{ID: id, Runs: 1, Cause: cause.Cause{Check: "ready", Why: id}, Account: render.Account{Title: title}}
	}
	s := &Search{report: &finding.Report{Findings: []finding.Finding{*failure("a", "Two pods")}}}
	same, other := failure("b", "Two pods"), failure("c", "No pod")
	if !s.placeUnshrunk(same) || s.placeUnshrunk(other) {
		t.Fatal("want only the failure with the same title to repeat the finding")
	}
	s.report.Findings = append(s.report.Findings, *same, *other)
	s.report.GroupByID()
	if all := s.report.Findings; len(all) != 2 || all[0].ID != "a" || all[0].Runs != 2 || all[1].ID != "c" {
		t.Errorf("want the findings a in two runs and c, got %+v", all)
	}
}
