package oracle

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var pathIndependentOracle = Oracle{
	Name:       PathIndependent,
	Holds:      "the end state does not depend on the way to it",
	Fails:      "the end state differs from that of creating the same objects afresh:",
	Premise:    "an edit, a deletion or a disturbance that the reference run leaves out",
	HasExcuses: true,
	suspects:   (*judge).pathDependence,
}

func (j *judge) pathDependence() ([]state.Diff, run.Reason) {
	fresh := j.fresh()
	j.hasPremise = fresh.reference != nil
	diffs, reason := j.withoutIntended(j.unclaimed(fresh.diffs))
	if len(diffs) == 0 {
		return nil, cmp.Or(reason, fresh.reason)
	}
	if !j.wasBad(fresh.reference) && j.declines(fresh.reference) {
		return nil, DeclinedEdit
	}
	// A password or a seed file may be read once on purpose.
	onlyData, replaced := j.history.onlyDataChanged(), j.history.replacedData()
	diffs = state.Where(diffs, func(d state.Diff) bool { return !onlyData && !isCopyOfAny(d, replaced) || j.restartChanges(d) })
	if len(diffs) > 0 && !j.wasBad(fresh.reference) && j.seemsToDefer(fresh.reference) {
		return diffs, AwaitsUser
	}
	return diffs, fresh.reason
}

// withoutIntended drops the differences from the reference that the history explains without a mistake
// of the operator.
func (j *judge) withoutIntended(diffs []state.Diff) ([]state.Diff, run.Reason) {
	if len(diffs) == 0 {
		return nil, ""
	}
	if j.hasFinished() || j.lostInputOfFinishedWork() {
		return nil, FinishedWork
	}
	if j.lostData() {
		return nil, KeptOnPurpose
	}
	drift := j.drift()
	return state.Where(diffs, func(d state.Diff) bool {
		return !j.isShared(d) && !slices.ContainsFunc(drift, func(edit state.Diff) bool { return d.Derived() || edit.Object == d.Object && d.Field == "" })
	}), ""
}

// hasFinished reports whether an object of the user stands for work that runs once, such as a backup, and has ended.
// A later edit rightly has no effect on such an object, and a lost pod or node may rightly fail it.
func (j *judge) hasFinished() bool {
	h := j.history
	return slices.ContainsFunc(j.end.Specs(), func(o *state.Object) bool {
		m := h.manifests[o.Ref]
		if len(h.disturbances) > 0 {
			return hasEnded(o)
		}
		if m == nil || len(m.edits) == 0 {
			return false
		}
		fresh := j.fresh().reference.state.Objects[o.Ref]
		return hasEnded(o) && fresh != nil && (state.IsFinished(fresh) || state.HasFailed(fresh) && j.history.writesStatus())
	})
}

// declines reports whether the operator tells the user that it does not apply an edit: by a problem in the status, or by an
// error that no rejected write explains.
func (j *judge) declines(r *reference) bool {
	errors := complaintsIn(j.ledger, j.history.lastEdit(), len(j.Trace.Steps))
	if len(j.history.edits) == 0 || errors.rejected || errors.invalid {
		return false
	}
	return errors.outlasts(r.complaints) ||
		slices.ContainsFunc(j.end.NewTroubles(r.state), func(t state.Trouble) bool { return t.Definite && !t.OfPods() })
}

// deferringNames are the parts of a condition's type or reason by which an edit may await a step of the user.
var deferringNames = []string{"restart", "reboot", "approv", "manual", "maintenance"}

// seemsToDefer reports whether a condition with such a name differs from that of a fresh object since the user's first edit.
func (j *judge) seemsToDefer(r *reference) bool {
	if len(j.history.edits) == 0 {
		return false
	}
	before := j.ledger.Before(j.history.edits[0])
	for _, o := range j.end.Specs() {
		for _, c := range jsonobj.Items(o.Content(), "status", "conditions") {
			name := jsonobj.String(c, "type")
			differs := func(s state.Snapshot) bool { return jsonobj.Condition(s.Content(o.Ref), name)["status"] != c["status"] }
			if containsAny(name+" "+jsonobj.String(c, "reason"), deferringNames) && differs(r.state) && differs(before) {
				return true
			}
		}
	}
	return false
}
