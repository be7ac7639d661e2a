package loop_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

func TestEqualCasesRunOnce(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		w := &looptest.ScriptedWorld{Inputs: "a sample"}
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			t.All(j.asks("one", loop.Case{World: w}, 3), j.asks("other", loop.Case{World: w}, 3))
			j.asks("later", loop.Case{World: w}, 3)(t)
		})
		j.want(t, "one", "one", "one", "other", "other", "other", "later", "later", "later")
		if begun := len(w.Begun()); runs != 3 || begun != 3 {
			t.Errorf("got %d counted runs of %d, want one for each of the 3 seeds", runs, begun)
		}
	})
}

func TestCasesThatDifferGetTheirOwnRuns(t *testing.T) {
	with := func(effect engine.Effect) []engine.Fault {
		return []engine.Fault{{Point: "operator: update Shop a #1", Effect: effect}}
	}
	cases := []loop.Case{
		{}, {Seed: 1}, {History: new(action.Sequence(action.Delete{}))}, {Latency: engine.Latency{Deliver: time.Second}}, {Extra: time.Second},
		{Aftermath: run.Aftermath{Restart: true}}, {Limits: engine.Limits{Steps: 9}}, {ForReports: true},
		{Schedule: with(fault.Status(500))}, {Schedule: with(fault.Lost(true))}, {Schedule: with(fault.ConcurrentWrite(true))},
		{Confirm: true}, {Confirm: true}, {Stacks: true}, {Stacks: true},
	}
	w := &looptest.ScriptedWorld{Inputs: "a sample"}
	for i, c := range cases {
		cases[i].World = w
		if runs := looptest.Do(t, 1, func(t *loop.T) { t.Run(cases[:i+1]...) }); runs != i+1 {
			t.Fatalf("%+v shares the run of an earlier case", c)
		}
	}
}

func TestOnlyRecentVerdictsAreRemembered(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		const hangs = 1000
		w := &looptest.ScriptedWorld{Inputs: "a sample", Script: func(r *looptest.ScriptedRun) {
			if r.Case.Seed == hangs {
				r.Result.Status = run.Hung
			}
		}}
		hanging := loop.Case{World: w, Seed: hangs}
		if runs := looptest.Do(t, jobs, func(t *loop.T) { t.Run(hanging, hanging) }); runs != 2 {
			t.Errorf("got %d runs of a case without a verdict, want 2", runs)
		}
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			new(journal).asks("many", loop.Case{World: w}, 300)(t)
			t.Run(loop.Case{World: w, Seed: 0}, loop.Case{World: w, Seed: 299})
		})
		if runs != 301 {
			t.Errorf("got %d runs, want 300 and one more of the oldest", runs)
		}
	})
}

// withInputs returns a world whose results have the inputs of their runs as their digests.
func withInputs(inputs string) *looptest.ScriptedWorld {
	return &looptest.ScriptedWorld{Inputs: inputs, Script: func(r *looptest.ScriptedRun) {
		time.Sleep(time.Second)
		r.Result.Digest = r.Inputs
	}}
}

func TestACaseRunsWithTheInputsThatItsWorldHasWhenItIsDue(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		w := withInputs("without the CRD")
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), func(t *loop.T) { j = append(j, t.One(loop.Case{World: w, Seed: 1}).Digest.(string)) })
			j = append(j, t.One(loop.Case{World: w}).Digest.(string))
			w.Inputs = "with the CRD"
		})
		j.want(t, "without the CRD", "with the CRD")
		if begun, want := len(w.Begun()), 1+min(jobs, 2); runs != 2 || begun != want {
			t.Errorf("got %d counted runs of %d, want 2 of %d", runs, begun, want)
		}
	})
}

func TestAnObserverHasACaseRunAgain(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		w, budget := withInputs("without the CRD"), &loop.Budget{Limit: 1}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Observe = func(_ *loop.T, _ loop.Case, r loop.CaseResult) (again bool) {
				j = append(j, "observed "+r.Digest.(string))
				again, w.Inputs = w.Inputs != "with the CRD", "with the CRD"
				return again
			}
			t.Spawn(in(loop.Fields), func(t *loop.T) {
				r := t.One(loop.Case{World: w, Budget: budget, Units: 1})
				j = append(j, "received "+r.Digest.(string))
			})
		})
		j.want(t, "observed without the CRD", "observed with the CRD", "received with the CRD")
		if budget.Spent != 1 {
			t.Errorf("got %d units, want the case paid for once", budget.Spent)
		}
	})
}
