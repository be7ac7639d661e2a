// Package looptest has a loop.World whose runs are scripted, so that the tests of a task need no simulation.
//
// This world has an operator that loses a ConfigMap if its one request fails:
//
//	&looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
//		created := r.Write("operator", "create", configMap, content, "main.go:12 sync")
//		r.Check("final-state", created)
//	}}
package looptest

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A ScriptedWorld is a loop.World whose runs are scripted.
type ScriptedWorld struct {
	// Script synthesizes a run. Workers call it side by side. If it is nil, every run passes without a step.
	Script func(*ScriptedRun)
	// Scenario is the scenario of every result. It may be nil.
	Scenario *run.LoadedScenario
	// Inputs stands for what the world has gained, such as a CRD, and a task may change it. If it is "", equal cases do not
	// share a run.
	Inputs string

	mu    sync.Mutex
	begun []loop.Case
}

// Identify implements loop.World.
func (w *ScriptedWorld) Identify(h *action.History) string {
	if w.Inputs == "" {
		return ""
	}
	return fmt.Sprintf("%s %#v", w.Inputs, h)
}

// Load implements loop.World.
func (w *ScriptedWorld) Load(c loop.Case) func() loop.CaseResult {
	r := newRun(c, w.Scenario, w.Inputs)
	return func() loop.CaseResult {
		w.mu.Lock()
		w.begun = append(w.begun, c)
		w.mu.Unlock()
		if w.Script != nil {
			w.Script(r)
		}
		return r.finish()
	}
}

// Begun returns the cases whose runs have begun. With several jobs, these include cases that no task has waited for.
func (w *ScriptedWorld) Begun() []loop.Case {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.begun)
}

// Scenario returns the LoadedScenario of a scenario. Its simulator can only compile scenarios, and accepts every one.
func Scenario(s *scenario.Scenario) *run.LoadedScenario {
	return run.NewLoadedScenario(s, run.NewSimulator(compiler{}), nil)
}

type compiler struct{ *run.Simulator }

func (compiler) Compile(s *scenario.Scenario) (*run.LoadedScenario, error) { return Scenario(s), nil }

// Do executes a task in a loop of its own, and returns loop.Loop.Runs. An error of the loop ends the test.
func Do(t *testing.T, jobs int, task loop.Task) (runs int) {
	t.Helper()
	l := &loop.Loop{Jobs: jobs}
	if err := l.Do(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	return l.Runs
}
