package tasktest_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

func sweep(t *testing.T, w *looptest.ScriptedWorld) *faultSearch {
	t.Helper()
	s := &faultSearch{Course: faults.Course{SweepOnly: true}, world: w}
	looptest.Do(t, 1, s.search(1, faults.Options{}))
	return s
}

func (s *faultSearch) wantWrites(t *testing.T, faulted, all int) {
	t.Helper()
	if gotFaulted, gotAll := s.Writes(); gotFaulted != faulted || gotAll != all {
		t.Errorf("%d of %d places that write have had a fault, want %d of %d", gotFaulted, gotAll, faulted, all)
	}
}

// The right ConfigMap comes from the same place as the left one, and so needs no fault of its own.
func TestTheSweepFailsAndCrashesEachPlaceOnceAndDelaysEachWatchInFewRuns(t *testing.T) {
	s := sweep(t, creator{}.world())
	wantEqual(t, []string{
		"delay deliver ConfigMap left ADDED, delay deliver ConfigMap right ADDED, delay deliver ConfigMap extra ADDED",
		"fail create ConfigMap left, fail create ConfigMap extra, fail create Secret shop, fail create Service shop",
		"crash after create ConfigMap left, crash after create ConfigMap extra, crash after create Secret shop, crash after create Service shop",
		"delay deliver Secret shop ADDED, delay deliver Service shop ADDED, delay deliver Shop shop ADDED",
	}, schedulesIn(s.world))
	wantEqual(t, nil, s.found)
	s.wantWrites(t, 4, 4)
}

func TestAFailingRunOfTheSweepIsSplitDownToTheFaultThatMatters(t *testing.T) {
	usual := schedulesIn(sweep(t, creator{}.world()).world)
	s := sweep(t, creator{drops: "Secret", doubles: "Service"}.world())
	wantEqual(t, []string{"fail create Secret shop", "delay deliver Service shop ADDED"}, s.found)
	wantEqual(t, usual, schedulesIn(s.world)[:len(usual)]) // no analysis keeps the rest of the sweep waiting
}

func TestOnlyAFaultThatAppliesInARunWithAVerdictCountsForItsPlace(t *testing.T) {
	new(faultSearch).wantWrites(t, 0, 0)
	s := sweep(t, &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		creator{}.script(r)
		for i, f := range r.Case.Schedule {
			switch f.Effect.(type) {
			case fault.Crash:
				r.Result.Status = run.Hung
			case fault.Status:
				if i == 0 {
					r.Result.Unapplied = []string{f.Point}
				}
			}
		}
	}})
	s.wantWrites(t, 3, 4)
}

func TestALaterSearchOfACourseHasTheSweepAndCountsOnlyFurtherSchedules(t *testing.T) {
	s := sweep(t, creator{}.world())
	swept := schedulesIn(s.world)
	s.SweepOnly, s.world = false, creator{}.world()
	const budget = 30
	runs := looptest.Do(t, 1, s.search(1, faults.Options{Budget: budget}))
	all := schedulesIn(s.world)
	wantEqual(t, swept, all[:len(swept)])
	if len(all) != budget-1 || runs != budget-len(swept) || !slices.Contains(all, "delay deliver Shop shop ADDED") {
		t.Errorf("got %d counted runs and the schedules %q, want %d schedules, some with a single fault", runs, all, budget-1)
	}
}

func TestASearchEndsWhenItsScenarioIsOutdated(t *testing.T) {
	s := &faultSearch{world: creator{}.world()}
	s.Outdated = func() bool { return len(schedulesIn(s.world)) >= 2 }
	looptest.Do(t, 1, s.search(1, faults.Options{}))
	wantEqual(t, 2, len(schedulesIn(s.world)))
}
