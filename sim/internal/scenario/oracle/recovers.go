package oracle

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var recoversOracle = Oracle{
	Name:     Recovers,
	Holds:    "no bad spec has left a trace",
	Fails:    "the spec was corrected, but the object does not end like one that was always good:",
	Premise:  "a spec that does not work, and is then corrected",
	suspects: (*judge).unrecovered,
}

func (j *judge) unrecovered() ([]state.Diff, run.Reason) {
	if len(j.history.edits) == 0 {
		return nil, ""
	}
	fresh := j.fresh()
	isCompared := fresh.reference != nil && !fresh.reference.broken
	j.hasPremise = isCompared && j.wasBad(fresh.reference)
	if len(fresh.diffs) == 0 {
		return nil, fresh.reason
	}
	if !j.hasPremise {
		return nil, ""
	}
	diffs, reason := j.withoutIntended(j.unclaimed(fresh.diffs))
	// An object that works again has recovered. What else differs is a matter of the other oracles.
	if len(j.end.NewTroubles(fresh.reference.state)) == 0 && !slices.ContainsFunc(diffs, func(d state.Diff) bool { return d.Field == "" && d.Change == state.Missing }) {
		diffs = nil
	}
	return state.Where(diffs, func(d state.Diff) bool { return !j.wasLost(d) }), cmp.Or(reason, fresh.reason)
}

// wasBad reports whether an earlier spec did not work, in a way in which the final one does: pods were
// pending or failing, the status had an error, or the operator logged errors and created less.
func (j *judge) wasBad(r *reference) bool {
	since := j.ledger.FirstUser
	for _, step := range j.history.edits {
		before := j.ledger.Before(step)
		settled := j.Trace.Steps[step].At-j.Trace.Steps[since].At >= state.Transient
		if slices.ContainsFunc(before.NewTroubles(r.state), func(t state.Trouble) bool { return t.Definite || settled }) {
			return true
		}
		if len(before.Children()) < len(r.state.Children()) && complaintsIn(j.ledger, since, step).logged && !r.complaints.logged {
			return true
		}
		since = step
	}
	// The correction may have come before the scheduler or the kubelet said what is wrong.
	return len(j.history.edits) > 0 && slices.ContainsFunc(j.end.NewTroubles(r.state), func(t state.Trouble) bool { return t.Definite && t.OfPods() })
}
