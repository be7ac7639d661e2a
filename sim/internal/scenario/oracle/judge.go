package oracle

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// patience is how long after the end of a run a difference must last. That covers a periodic reconcile
// every five minutes, the kubelet's longest back-off, and the eviction of pods from a lost node.
const patience = 6 * time.Minute

// maxDifferences is how many differences a message lists.
const maxDifferences = 5

// A judge evaluates one run. It makes further runs only when they are needed, and each once.
type judge struct {
	*Hearing
	ledger      *state.Ledger
	history     *userHistory
	end         state.Snapshot
	claimed     []state.Diff          // what the more specific oracles have found, even if it is waived
	fresh       func() *freshResult   // the comparison with the reference runs
	waited      func() *state.Ledger  // the run, continued for patience; nil if that fails
	probed      func() *run.Probe     // the restart after the run; nil if that fails
	switchedOff func() *switchControl // the control runs for the switches that pause or keep; nil if there is no switch
	wrote       []string              // the writes of a restart, for the message
	correction  *run.Probe            // the restart that made those writes
	hasPremise  bool                  // the run has the Premise of the oracle whose turn it is
}

// Evaluate holds a run against the oracles among its checks.
func Evaluate(c *Hearing) (v Judgement) {
	j := newJudge(c)
	for _, o := range oracles {
		checks := j.checksOf(o.Name)
		if len(checks) == 0 {
			continue
		}
		j.wrote, j.correction = nil, nil
		j.hasPremise = false
		var diffs []state.Diff
		reason := Unfinished
		if !c.Broken && !j.isDown() {
			diffs, reason = o.suspects(j)
		} else if o.ifUnfinished != nil {
			diffs = o.ifUnfinished(j)
		}
		isExcused := ExcuseOf(reason) != Excuse{}
		if isExcused && !slices.ContainsFunc(checks, func(c check.Check) bool { return c.Demand.(*check.Oracle).Strict }) {
			diffs = nil
		}
		j.claimed = append(j.claimed, diffs...)
		if reason != "" {
			v.NotCompared = append(v.NotCompared, run.Exemption{Oracle: o.Name, Reason: reason})
		}
		for _, listed := range checks {
			r := check.Result{Name: listed.Name, OK: true, Message: o.Holds, At: c.Trace.End, Pos: listed.Pos}
			waivers := slices.Concat(c.Scenario.Given.Ignore, listed.Demand.(*check.Oracle).Ignore)
			if found := state.Ranked(Unwaived(diffs, waivers)); len(found) > 0 {
				r.OK, r.Message, r.Symptom = false, j.message(o, found), found[0].Symptom()
				v.Violations = append(v.Violations, run.OracleFailure{
					Check: listed.Name, Oracle: o.Name, Differences: found, Probe: j.correction, Fresh: j.freshPath(o.Name), Expected: expectedObjects(diffs),
				})
			} else if reason != "" {
				r.Message, r.Vacuous = "not compared: "+string(reason), true
			} else {
				r = r.Needs(o.Premise, j.hasPremise)
			}
			if r.OK && len(diffs) > 0 {
				hidden := &run.OracleFailure{Check: listed.Name, Oracle: o.Name, Differences: state.Ranked(diffs)}
				v.NotCompared = append(v.NotCompared, run.Exemption{Oracle: o.Name, Reason: Waived, Hidden: hidden})
			}
			v.Results = append(v.Results, r)
		}
	}
	return v
}

// checksOf returns the checks that ask for the named oracle.
func (j *judge) checksOf(name string) []check.Check {
	return slices.DeleteFunc(slices.Clone(j.Checks), func(c check.Check) bool {
		demand, ok := c.Demand.(*check.Oracle)
		return !ok || demand.Name != name
	})
}

func expectedObjects(diffs []state.Diff) map[string]map[string]any {
	all := map[string]map[string]any{}
	for _, d := range diffs {
		if d.ExpectedObject != nil {
			all[d.Object.String()] = d.ExpectedObject.Content()
		}
	}
	return all
}

func newJudge(c *Hearing) *judge {
	var processes []string
	for _, controller := range c.Scenario.Controllers {
		processes = append(processes, controller.Name)
	}
	j := &judge{Hearing: c, ledger: state.NewLedger(c.Trace, processes)}
	j.history, j.end = fold(c.Scenario, c.Events, j.ledger), j.ledger.End()
	j.fresh = sync.OnceValue(j.compareWithFresh)
	j.switchedOff = sync.OnceValue(j.runWithoutSwitches)
	j.waited = sync.OnceValue(func() *state.Ledger {
		if c.Impatient {
			return j.ledger
		}
		if run := c.Again(Repeat{Wait: patience}); !run.Broken {
			return state.NewLedger(run.Trace, processes)
		}
		return nil
	})
	j.probed = sync.OnceValue(func() *run.Probe {
		if c.Probed {
			return c.Probe
		}
		return c.Again(Repeat{Probe: true}).Probe
	})
	return j
}

// compare returns the differences of a comparison, and records what its masks hid.
func (j *judge) compare(c *state.Comparison) []state.Diff {
	diffs := c.Diffs()
	NoteMasked(j.References, c.Masked)
	return diffs
}

// isDown reports whether the timeline has crashed a controller for good.
func (j *judge) isDown() bool {
	return slices.ContainsFunc(j.Events, func(e run.DoneEvent) bool {
		crash, ok := j.Scenario.Timeline[e.Index].Do.(*event.Crash)
		return ok && j.ledger.ActorOf(crash.Process) == state.ByOperator && !slices.ContainsFunc(j.Trace.Steps[e.Step:], func(s engine.Step) bool {
			return s.Point.Process == crash.Process && s.Point.Verb == engine.VerbStart
		})
	})
}

// unclaimed drops the differences in objects that a more specific oracle has reported. After such a report it also
// drops those in statuses and pods, which are likely to be consequences.
func (j *judge) unclaimed(diffs []state.Diff) []state.Diff {
	return state.Where(diffs, func(d state.Diff) bool {
		return !slices.ContainsFunc(j.claimed, func(c state.Diff) bool { return d.Derived() || state.RoleOf(c.Either()) == state.RoleOf(d.Either()) })
	})
}

func (j *judge) message(o Oracle, found []state.Difference) string {
	lines := []string{o.Fails}
	for _, d := range found[:min(len(found), maxDifferences)] {
		switch {
		case o.Describe != nil:
			lines = append(lines, "  "+o.Describe(d).Effect)
		case o.describeLine != nil:
			lines = append(lines, "  "+o.describeLine(d))
		default:
			lines = append(lines, "  "+d.String())
		}
	}
	if more := len(found) - maxDifferences; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return check.Message(append(lines, j.wrote...)...)
}
