package tasktest_test

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

func TestAFailureIsConfirmedInARunOfItsOwnUnlessNoTimeIsLeft(t *testing.T) {
	for _, hasTime := range []bool{true, false} {
		w := &looptest.ScriptedWorld{Inputs: "the Shop", Script: func(r *looptest.ScriptedRun) {
			if r.Check(finalState, false); r.Case.Confirm && !hasTime {
				r.Result = loop.Skipped(nil)
			}
		}}
		looptest.Do(t, 1, func(task *loop.T) {
			c := loop.Case{World: w, Seed: 3}
			seen := task.One(c).Result
			if r, confirmed := triage.Confirm(task, c, seen); confirmed != hasTime || (r != seen) != hasTime || !r.Red() {
				t.Errorf("with time left: %t, got confirmed: %t, and %+v", hasTime, confirmed, r)
			}
		})
		if again := w.Begun()[1]; !again.Confirm || !again.Stacks || !again.ForReports || again.Seed != 3 {
			t.Errorf("got %+v, want the same case with all that a finding shows", again)
		}
	}
}

// examine studies a check that fails in a world, and returns the number of further runs too.
func examine(t *testing.T, name string, isState bool, script func(*looptest.ScriptedRun)) (s loop.Study, runs int) {
	t.Helper()
	w := &looptest.ScriptedWorld{Scenario: scenarioOf(operator), Script: script}
	runs = looptest.Do(t, 1, func(task *loop.T) {
		c := loop.Case{World: w, Confirm: true, Stacks: true}
		s = triage.Examine(task, c, task.One(c).Result, name, isState)
	})
	for _, c := range w.Begun()[1:] {
		if c.Confirm || c.Stacks {
			t.Errorf("got %+v, want further runs that record and repeat nothing", c)
		}
	}
	return s, runs - 1
}

func TestADiagnosisFindsOutHowLongAFailureLasts(t *testing.T) {
	for _, test := range []struct {
		name    string
		isState bool
		heals   func(run.Aftermath) bool
		way     consequence.Way
		runs    int
	}{
		{"a retry", true, func(a run.Aftermath) bool { return a.Wait > time.Minute }, consequence.ByItself, 1},
		{"a resync", true, func(a run.Aftermath) bool { return a.Restart || a.Wait > 10*time.Hour }, consequence.ByItself, 3},
		{"a restart", true, func(a run.Aftermath) bool { return a.Restart }, consequence.AtRestart, 3},
		{"nothing", true, func(run.Aftermath) bool { return false }, consequence.Never, 3},
		{"an event", false, func(run.Aftermath) bool { return false }, "", 0},
	} {
		s, runs := examine(t, finalState, test.isState, func(r *looptest.ScriptedRun) {
			r.WaitUntil(time.Minute + r.Case.Aftermath.Wait)
			r.Check(finalState, test.heals(r.Case.Aftermath))
		})
		if s.Healing.Way != test.way || runs != test.runs+1 || s.NeedsTiming { // one further run is the control
			t.Errorf("%s: got %+v in %d runs, want %q in %d", test.name, s, runs, test.way, test.runs)
		}
	}
}

func TestADiagnosisFindsOutWhetherALoopNeedsConstantLatencies(t *testing.T) {
	for failsWithJitter, needsTiming := range map[string]bool{finalState: true, check.HotLoop: false, check.NoPanic: false} {
		s, _ := examine(t, check.HotLoop, true, func(r *looptest.ScriptedRun) {
			if latency := r.Case.Latency; latency.Jitter > 0 && latency.Answer > 0 {
				r.Check(failsWithJitter, false)
			} else {
				r.Check(check.HotLoop, false)
			}
		})
		if s.NeedsTiming != needsTiming {
			t.Errorf("%s fails with jitter: got %+v, want NeedsTiming: %t", failsWithJitter, s, needsTiming)
		}
	}
}

func TestOneFailingControlRunProvesAFailure(t *testing.T) {
	for name, test := range map[string]struct {
		fails       func(loop.Case) bool
		needsTiming bool
		runs        int
	}{
		"always":            {func(loop.Case) bool { return true }, false, 1},
		"with its own seed": {func(c loop.Case) bool { return c.Seed == 0 }, false, 3},
		"without jitter":    {func(c loop.Case) bool { return c.Latency.Jitter == 0 }, true, 3},
	} {
		s, runs := examine(t, finalState, false, func(r *looptest.ScriptedRun) { r.Check(finalState, !test.fails(r.Case)) })
		if s.NeedsTiming != test.needsTiming || runs != test.runs {
			t.Errorf("a check that fails %s: got %+v in %d runs, want NeedsTiming: %t in %d", name, s, runs, test.needsTiming, test.runs)
		}
	}
}

func TestTheControlRunsOfARewindKeepTheLatencies(t *testing.T) {
	c := loop.Case{Schedule: []engine.Fault{{Point: "operator: update Site shop #1", Effect: fault.Rewind(time.Millisecond)}}}
	failsWithoutJitter := func(c loop.Case) *run.Result {
		return &run.Result{Status: run.Judged, Checks: []check.Result{{Name: finalState, OK: c.Latency.Jitter > 0}}}
	}
	if triage.NeedsTiming(failsWithoutJitter, c, scenarioOf(operator), finalState) {
		t.Error("want a failure that needs the state which its rewind selects to have no doubt")
	}
}

func TestAControlRunWhoseFaultHadNoEffectGetsAnotherSeed(t *testing.T) {
	const point = "operator: update Site shop #1"
	for name, test := range map[string]struct {
		// appliesFrom is the lowest seed with which the fault has an effect, and fails whether the check then fails.
		appliesFrom        uint64
		fails, needsTiming bool
		seeds              []uint64
	}{
		"the fault applies later, and the check fails":  {4, true, false, []uint64{1, 4}},
		"the fault applies later, and the check passes": {4, false, true, []uint64{1, 4, 2, 5, 0, 3, 6}},
		"the fault never applies":                       {100, true, true, []uint64{1, 4, 7, 2, 5, 8, 0, 3, 6}},
	} {
		var seeds []uint64
		result := func(c loop.Case) *run.Result {
			seeds = append(seeds, c.Seed)
			if c.Seed < test.appliesFrom {
				return &run.Result{Status: run.Judged, Unapplied: []string{point}}
			}
			return &run.Result{Status: run.Judged, Checks: []check.Result{{Name: finalState, OK: !test.fails}}}
		}
		c := loop.Case{Schedule: []engine.Fault{{Point: point, Effect: fault.Steal(true)}}}
		if got := triage.NeedsTiming(result, c, scenarioOf(operator), finalState); got != test.needsTiming || !slices.Equal(seeds, test.seeds) {
			t.Errorf("%s: got NeedsTiming: %t after the seeds %v, want %t after %v", name, got, seeds, test.needsTiming, test.seeds)
		}
	}
}
