package oracle

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var requestsAreValidOracle = Oracle{
	Name:      "requests-are-valid",
	Holds:     "the API server has rejected no request of the operator as invalid",
	Fails:     "the operator sends a request that is invalid whatever the spec is:",
	Premise:   "a write request of the controller, in a scenario without faults",
	Describe:  describeInvalidRequest,
	SuitsCron: true,
	Traits:    Traits{Harm: Minor, Fix: UnknownFix},
	suspects:  (*judge).invalidRequests,
}

// invalidRequest is the change of an object whose write the API server has rejected.
const invalidRequest state.Change = "invalid-request"

// invalidRequests returns the writes that were rejected as invalid, although the operator then got on without any help.
// No value of the user was the reason for such a rejection. A rejection that persists is a matter of the other oracles.
func (j *judge) invalidRequests() (all []state.Diff, _ run.Reason) {
	steps, seen := j.Trace.Steps, map[string]bool{}
	for i := range steps {
		step := &steps[i]
		if state.IsUserAction(step) {
			clear(seen)
		}
		if j.Faulted || j.ledger.ActorOf(step.Point.Process) != state.ByOperator {
			continue
		}
		j.hasPremise = j.hasPremise || engine.IsWrite(step.Point.Verb)
		if len(step.Invalid) == 0 || seen[step.Point.Name()] {
			continue
		}
		seen[step.Point.Name()] = true // the last retry of a run is followed by no error, although nothing is overcome
		next := len(steps)
		if n := slices.IndexFunc(steps[i:], func(s engine.Step) bool { return state.IsUserAction(&s) }); n >= 0 {
			next = i + n
		}
		// An operator may probe with a creation what the cluster supports, or try an update and replace the object if a field
		// turns out to be immutable. And the API server refuses a new finalizer if a stale cache hides the deletion.
		o := j.ledger.Find(engine.ParseKey(step.Point.Kind, step.Point.Object), i)
		if o == nil || o.Deleted < next || j.ledger.Before(next).Objects[o.Ref].Terminating() || !j.overcomes(i, next) {
			continue
		}
		field := slices.Min(slices.Collect(maps.Keys(step.Invalid)))
		if d := breach(o, field, invalidRequest, step.Point.Verb, step.Invalid[field]); len(alsoIn([]state.Diff{d}, all)) == 0 {
			all = append(all, d)
		}
	}
	return all, ""
}

// overcomes reports whether the operator gets past a rejected step before the step next: the same request succeeds, or the
// operator stops complaining and nothing fails. After an edit, the operator may get on by leaving out the user's value. Only
// a wrong resourceVersion counts then, because no spec can cause that.
func (j *judge) overcomes(rejected, next int) bool {
	steps := j.Trace.Steps
	errors := complaintsIn(j.ledger, rejected, next)
	if errors.rejected || steps[rejected].At+state.Transient > j.timeOf(next) {
		return false
	}
	succeeds := slices.ContainsFunc(steps[rejected:next], func(s engine.Step) bool {
		return s.Point.Name() == steps[rejected].Point.Name() && s.Class() == engine.ClassOK
	})
	h := j.history
	isPristine := (len(h.edits) == 0 || h.edits[0] > rejected) && (len(h.disturbances) == 0 || h.disturbances[0].step > rejected)
	if !isPristine {
		_, isVersion := steps[rejected].Invalid["metadata.resourceVersion"]
		return isVersion
	}
	return succeeds || !errors.persistent && !j.ledger.Before(next).Failing()
}

// timeOf returns the time of a step, or the end of the run for the step after the last.
func (j *judge) timeOf(step int) time.Duration {
	if step < len(j.Trace.Steps) {
		return j.Trace.Steps[step].At
	}
	return j.Trace.End
}

func describeInvalidRequest(d state.Difference) Breach {
	return Breach{
		Mistake: fmt.Sprint(d.Expected, " ", d.Field),
		Kind:    kindOf(d.Object),
		Title:   fmt.Sprintf("the API server rejects the operator's %v of %s as invalid", d.Expected, nameOf(d.Object)),
		Effect:  fmt.Sprintf("the %v of %s fails without any fault: %s: %v", d.Expected, nameOf(d.Object), d.Field, d.Found),
		Remedy:  "correct that field of the request, or leave the request out if it changes nothing",
		Evident: true,
		Culprit: RejectedWrite,
	}
}
