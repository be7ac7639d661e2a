package campaign

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A historyRun is the digest of the run of a history.
type historyRun struct {
	of       *SampleHistories
	scenario *history.Scenario
	// result has the digest of the scenario's own world.
	result loop.CaseResult
}

// worldOf returns the world in which a history runs without faults.
func (k *SampleHistories) worldOf(h *action.History) setup.SampleWorld {
	sc := k.creation.With(*h)
	sc.Name, sc.Checks.Oracles, sc.Checks.Only = sc.Prefix()+"-history", h.Interval == 0, h.Oracle
	sc.Checks.Strict = true
	return k.all.Loader.World(sc)
}

// Identify implements loop.World.
func (k *SampleHistories) Identify(h *action.History) string {
	return fmt.Sprint(k.worldOf(h).Identify(nil), k.expectedSteps(h), h.Limits)
}

// Load implements loop.World.
func (k *SampleHistories) Load(c loop.Case) func() loop.CaseResult {
	h, w := c.History, k.worldOf(c.History)
	c.Stacks, c.Limits = c.Stacks || k.all.Loader.Runner.NeedsStacks && w.Scenario.Checks.Oracles, h.Limits
	loaded, err := w.Loaded()
	if err != nil {
		return func() loop.CaseResult {
			r := loop.Skipped(err)
			r.Digest = historyRun{k, w.Scenario, r}
			return r
		}
	}
	whole, steps := loaded.Load(c), k.expectedSteps(h)
	c.Limits.Steps = steps
	short := loaded.Load(c)
	return func() loop.CaseResult {
		r := short()
		if steps > 0 && h.Limits.Steps == 0 && len(r.Trace.Steps) >= steps && !generate.Recreates(r.Result) {
			r = whole() // the short run has not shown what is wrong
		}
		r.Digest = historyRun{k, w.Scenario, r}
		return r
	}
}

// expectedSteps returns a number of steps that a history exceeds only if something is wrong, or 0 for no limit. An
// operator that recreates a child during a deletion, for example, shows that long before the engine's own limit.
func (k *SampleHistories) expectedSteps(h *action.History) int {
	if h.Limits.Steps > 0 {
		return h.Limits.Steps
	}
	if k.creationSteps == 0 || !slices.ContainsFunc(h.Steps, func(step action.Step) bool { _, is := step.Action.(action.Delete); return is }) {
		return 0
	}
	if len(h.Steps) == 1 && h.Steps[0].Action == (action.Delete{Propagation: metav1.DeletePropagationForeground}) { // most operators loop here
		return 500 + 2*k.creationSteps
	}
	return 1000 + 5*k.creationSteps*(len(h.Steps)+1)
}

// Observe is the loop's observer of the runs of histories. again reports that a run lacked a CRD or a permission, which
// later runs get.
func (hs *Histories) Observe(t *loop.T, c loop.Case, r loop.CaseResult) (again bool) {
	result, isHistory := r.Digest.(historyRun)
	switch {
	case !isHistory || c.Stacks:
		return false
	case r.Aborted():
		if !setup.IsInvalid(r.Err) && !t.Stopped() { // a generated value may well be invalid
			t.Check(r.Err)
		}
		return false
	case r.Status != run.Judged:
		hs.Triage.Inconclusive(hs.NewReport(result.of.scenario(*c.History)), r.Result)
		return false
	}
	result.of.creationSteps = cmp.Or(result.of.creationSteps, len(r.Trace.Steps))
	hs.Coverage.addFaultFree(r.Blocks)
	hs.Permissions.Observe(r.Result)
	if d := r.Result.FirstDenial(); d != nil && hs.Permissions.Excuses(d) && hs.Permissions.Allow(d) {
		return true
	}
	return result.of.Subject.Spent() <= CommonHistories && hs.Repairer.AddCRDs(result.result) && t.Check(hs.Loader.Scratch.WriteInputs())
}

// FollowHistories shows follow the run of each history that t or a task that t spawns asks for from now on. diff, for
// example, compares the run with that of its base.
func FollowHistories(t *loop.T, follow func(*loop.T, *history.Scenario, *run.Result)) {
	observe := t.Observe
	t.Observe = func(t *loop.T, c loop.Case, r loop.CaseResult) bool {
		again := observe(t, c, r)
		if run, isHistory := r.Digest.(historyRun); isHistory && !again && !c.Stacks && !r.Aborted() && !generate.IsCutShort(*c.History, r.Result) {
			follow(t, run.scenario, r.Result)
		}
		return again
	}
}
