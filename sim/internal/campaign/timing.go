package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
)

// changesHistory reports whether the faults of a failure amount to another history of the user, whose end state the
// scenario does not know.
//
// Suppose that the user creates an object and edits it 90 s later, and that the operator declines the edit. A fault that
// delays the creation by 89.995 s makes the edit arrive while the operator still creates the children, so the edit takes
// effect. The end state differs from that of the run without faults, but it is not wrong.
//
// A delay of the user's action is therefore a fault only if the scenario ends as a fresh object with its last spec does.
// If it does not, the histories without faults decide whether that is a mistake.
func (ff *FaultFree) changesHistory(t *loop.T, sc *workload.Scenario, f *findings.Finding) bool {
	movesUser := slices.ContainsFunc(f.Schedule, func(fault engine.Fault) bool { return fault.Process() == engine.User })
	edits := slices.ContainsFunc(sc.History.Steps, func(step history.Step) bool { _, is := step.Action.(history.Edit); return is })
	if f.Cause.Check == oracle.SameEnd && movesUser && len(sc.History.Supplies) > 0 {
		return true // a delayed supply arrives late, which a history without faults tests
	}
	if f.Cause.Check != oracle.SameEnd || !movesUser || !edits && sc.Previous == nil {
		return false
	}
	alone := *sc
	alone.Name, alone.Checks = sc.Name+"-against-fresh", oracle.Checks{Oracles: true, Only: oracle.PathIndependent}
	r := t.One(loop.Case{World: ff.Loader.World(&alone), Seed: ff.Loader.Runner.Seed}).Result
	return histories.FailedCheck(r, oracle.PathIndependent) != nil || len(r.NotCompared) > 0
}
