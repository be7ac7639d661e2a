package loop

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// A World is what a run starts from: a built operator with its installation, a sample and the guesses around it, or a
// scenario that a user wrote. The loop calls both methods between two steps of the tasks, and perhaps long before
// the case is due, so neither may print or change anything that a task can see.
type World interface {
	// Identify returns a text that stands for all inputs of the world, or "" if those never change. A world may gain a
	// CRD while a case waits, for example. The loop then discards the run that it has started early.
	Identify(h *action.History) string
	// Load returns the function that makes the run. A worker calls that function, so the function must not read
	// anything that a task changes.
	Load(Case) func() CaseResult
}

// A Case describes one run.
type Case struct {
	World World
	// History is what happens to the world's sample. It is nil for a scenario that runs as it is written.
	History  *action.History
	Schedule []engine.Fault
	Seed     uint64
	Latency  engine.Latency
	// Extra is how much longer than the scenario the run lasts, and Aftermath continues the run after its checks.
	Extra     time.Duration
	Aftermath run.Aftermath
	// Limits bound the run. A zero field means the engine's limit.
	Limits engine.Limits
	// Confirm repeats a failing run in a fresh process, and calls it nondeterministic if the two runs differ.
	Confirm bool
	// Stacks records the content and the call stack of each request, and ForReports what the report files show.
	Stacks, ForReports bool

	// Budget, if set, pays Units for the run. The case does not run if the budget is spent or promised to others.
	Budget *Budget
	Units  int
	// Moot, if set, reports that earlier results have made the case pointless. The case then does not run.
	Moot func() bool
}

// A Budget limits the cases that name it, such as the histories of one kind. Cases with a lower Order have the first
// claim on it, whatever their Class.
type Budget struct{ Limit, Spent int }

// A CaseResult is the outcome of a case.
type CaseResult struct {
	// Result is never nil. Its status is run.Aborted if the case has not run, or not to its end.
	*run.Result
	// Err says why the world could not make the run.
	Err error
	// Digest is what the world has derived from the run, or nil. Its type belongs to the world.
	Digest any
	// Cost, if not 0, replaces the cost that the loop derives from the trace.
	Cost int
}

// Skipped returns the result of a case that has not run. err may be nil.
func Skipped(err error) CaseResult {
	return CaseResult{Result: &run.Result{Status: run.Aborted, Trace: &engine.Trace{}}, Err: err}
}

// Aborted reports whether the case has not run, or not to its end.
func (r CaseResult) Aborted() bool { return r.Status == run.Aborted }

// A key identifies the run of a case.
type key struct{ inputs, options string }

// keyOf returns the key of a case. Its options are "" if the case must get a run of its own: a confirmation has to be
// a second run, and a diagnosis rearranges the result that it gets.
func keyOf(c *Case) key {
	k := key{inputs: c.World.Identify(c.History)}
	if k.inputs != "" && !c.Confirm && !c.Stacks {
		k.options = fmt.Sprintf("%#v", []any{c.Schedule, c.Seed, c.Latency, c.Extra, c.Aftermath, c.Limits, c.ForReports})
		for _, f := range c.Schedule { // %#v prints both fault.Lost and fault.ConcurrentWrite as true
			k.options += fmt.Sprintf(" %T", f.Effect)
		}
	}
	return k
}

func (k key) isShared() bool { return k.options != "" }

// FixedWorld is a world whose inputs never change. A worker calls it for each case.
type FixedWorld func(Case) CaseResult

// Identify returns "", so every case gets a run of its own.
func (FixedWorld) Identify(*action.History) string { return "" }

// Load implements World.
func (run FixedWorld) Load(c Case) func() CaseResult { return func() CaseResult { return run(c) } }
