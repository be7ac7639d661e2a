package oracle

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A JudgedRun is what the oracles need to know of a run.
type JudgedRun struct {
	Trace  *engine.Trace
	Events []run.DoneEvent
	// Broken is true if the run has no end state: it hung or ended early, or a process keeps exiting or
	// is in a loop.
	Broken bool
	// Probed is true if the controllers were restarted after the run. Probe is what followed, or nil if
	// that has no end state.
	Probed bool
	Probe  *run.Probe
}

// A Repeat says how a run ends when it is repeated.
type Repeat struct {
	// End, if not 0, ends the run early. Wait makes it longer.
	End, Wait time.Duration
	// Probe restarts the controllers after that.
	Probe bool
}

// A Rerunner makes the further runs that the oracles need to judge a run.
type Rerunner interface {
	// Again repeats the run.
	Again(Repeat) JudgedRun
	// Fresh runs a folded scenario without faults. The second reference run has another seed and other latencies.
	Fresh(folded *scenario.Scenario, second bool) JudgedRun
	// Recorded is like the first reference run, and also records the content of requests and calls.
	Recorded(folded *scenario.Scenario) JudgedRun
}

// A Hearing is a run to evaluate, with the means to make further ones.
type Hearing struct {
	JudgedRun
	Scenario *scenario.Scenario
	// Checks are the scenario's checks that apply to the run. Only those of oracles are evaluated.
	Checks []check.Check
	// Unanswered is true if the controllers asked for something that no stub provides.
	Unanswered bool
	// Faulted is true if the run has injected faults or delayed informers.
	Faulted bool
	// Impatient judges the state at the end of the run, without waiting whether it heals.
	Impatient bool
	// Definition returns the CRD of a kind, or nil. It may be nil itself.
	Definition func(apiVersion, kind string) map[string]any
	// Builtin returns the kinds of Kubernetes, whose validation decides whether a field is immutable.
	Builtin func() []kind.Resource
	Rerunner
	// References caches the results of Fresh. Setting is a comparable value that stands for the inputs
	// of Fresh other than its arguments.
	References *References
	Setting    any
}

// A Judgement is the result of all oracles for one run.
type Judgement struct {
	Results     []check.Result
	Violations  []run.OracleFailure
	NotCompared []run.Exemption
}
