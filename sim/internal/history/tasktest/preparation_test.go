package tasktest_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// secrets names the Secrets that come with a Shop.
type secrets = []string

// probeWith returns the probe of an operator that looks for an optional Secret, and then for two that it needs.
func probeWith(given secrets) (loop.Case, error) {
	return loop.Case{World: &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		for _, name := range given {
			r.Write(engine.User, "create", refOf("Secret", name), map[string]any{})
		}
		r.Get(operator, refOf("Secret", "optional"))
		r.Check("ready", r.Get(operator, refOf("Secret", "login")) != nil && r.Get(operator, refOf("Secret", "storage")) != nil)
	}}}, nil
}

func measure(_ secrets, r loop.CaseResult) (*engine.Trace, guess.ProbeOutcome) {
	o := guess.ProbeOutcome{Score: guess.Score{Stage: guess.Admitted, State: coverage.Ready}, Steps: len(r.Trace.Steps)}
	if r.Red() {
		o.State = coverage.NeverReady
	}
	return r.Trace, o
}

// missingSecrets returns a need for each Secret that the operator has not found.
func missingSecrets(given secrets, run *engine.Trace) (all []guess.Lack[secrets, *engine.Trace]) {
	for _, step := range run.Steps {
		if name := engine.ParseKey(step.Point.Kind, step.Point.Object).Name; step.Failed() {
			all = append(all, guess.Lack[secrets, *engine.Trace]{Key: name, Candidates: func() []guess.Candidate[secrets, *engine.Trace] {
				return []guess.Candidate[secrets, *engine.Trace]{{What: name, Setup: append(slices.Clone(given), name)}}
			}})
		}
	}
	return all
}

func TestPreparationKeepsTheGuessesThatHelpBeforeAnyOtherTaskGetsARun(t *testing.T) {
	for _, jobs := range []int{1, 2, 8} {
		s := &guess.GuessSearch[secrets, *engine.Trace]{
			Case: probeWith, Measure: measure, Needs: missingSecrets, SideBySide: func(_, _ secrets) bool { return true }, Ledger: guess.NewSpending(1),
		}
		var best *guess.ProbedSetup[secrets, *engine.Trace]
		prepared := false
		runs := looptest.Do(t, jobs, func(task *loop.T) {
			task.Spawn(loop.Order{Class: loop.Fields}, func(task *loop.T) {
				task.One(loop.Case{World: &looptest.ScriptedWorld{}})
				prepared = best != nil
			})
			bare, _ := probeWith(nil)
			trace, outcome := measure(nil, task.One(bare))
			var err error
			best, err = s.Improve(task, &guess.ProbedSetup[secrets, *engine.Trace]{Attempt: trace, ProbeOutcome: outcome})
			task.Check(err)
		})
		if !prepared || !best.Healthy() || runs != 5 {
			t.Fatalf("%d jobs: got %+v in %d runs, want a healthy sample after four runs, and then the other task's run", jobs, best, runs)
		}
		wantEqual(t, secrets{"login", "storage"}, best.Setup)
		wantEqual(t, []string{"optional: it does not help"}, s.Ledger.Dropped)
	}
}
