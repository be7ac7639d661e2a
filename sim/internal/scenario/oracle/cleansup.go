package oracle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var cleansUpOracle = Oracle{
	Name:      CleansUp,
	Holds:     "no deletion has left anything behind",
	Fails:     "the deletion is not cleaned up:",
	Premise:   "the deletion of an object that the scenario has created",
	SuitsCron: true,
	suspects:  (*judge).uncleaned,
	// An operator that creates children again may be in the hot loop that ended the run.
	ifUnfinished: (*judge).recreations,
}

// uncleaned returns what a deletion has left undone. It looks for three mistakes and stops at the first, because each
// causes the symptoms of the next: children that are created again, a finalizer that stays, and leftovers.
func (j *judge) uncleaned() (diffs []state.Diff, reason run.Reason) {
	if len(j.history.deletions) == 0 {
		return nil, ""
	}
	j.hasPremise = true
	if diffs = j.recreations(); len(diffs) > 0 {
		return diffs, ""
	}
	if stuck, reason := j.stuckDeletions(); len(stuck) > 0 || reason != "" {
		return stuck, reason
	}
	fresh := j.fresh()
	left := state.Where(fresh.diffs, j.isLeftover)
	if fresh.reason == "" {
		fixed, reason := j.withoutRequested(j.leftoversOfFixed())
		return append(left, fixed...), reason
	}
	return left, fresh.reason
}

// stuckDeletions returns the deleted objects, and their children, that a finalizer of the operator
// keeps for good.
func (j *judge) stuckDeletions() (stuck []state.Diff, reason run.Reason) {
	for _, d := range j.history.deletions {
		for _, o := range j.end.Sorted() {
			finalizers := operatorsFinalizers(o)
			if len(finalizers) == 0 || !o.Terminating() || o.UID() != d.object.UID() && !o.OwnedBy(d.object.UID()) {
				continue
			}
			switch {
			case j.history.isInUse(d):
				return nil, KeptOnPurpose
			case j.Unanswered || j.history.nodesOut:
				return nil, UnhealthyBaseline
			case j.waited() == nil:
				return nil, Unfinished
			}
			if later := j.waited().End().Objects[o.Ref]; later != nil && later.UID() == o.UID() {
				how := "terminating with the finalizer " + strings.Join(finalizers, ", ")
				stuck = append(stuck, state.Diff{Difference: state.Difference{Object: o.Ref, Field: "metadata.finalizers", Change: state.Stuck, Found: how}, FoundObject: o})
			}
		}
	}
	return j.withoutRequested(stuck)
}

// operatorsFinalizers returns the finalizers that the operator added and must remove. Kubernetes removes its own,
// such as foregroundDeletion and kubernetes.io/pvc-protection, whoever added them.
func operatorsFinalizers(o *state.Object) (names []string) {
	for _, finalizer := range jsonobj.List(o.Content(), "metadata", "finalizers") {
		name := fmt.Sprint(finalizer)
		if by, _ := o.Writer("metadata.finalizers[" + state.Role(name) + "]"); by == state.ByOperator && strings.ContainsAny(name, "./") && !strings.HasPrefix(name, "kubernetes.io/") {
			names = append(names, name)
		}
	}
	return names
}

// leftBy returns the deletion of the user's object for which the operator created a child, or nil. The deleted object
// must own the child, unless the child has no owner and mentions the object's name, as the ClusterRole shop-reader
// does for the Site shop.
func (j *judge) leftBy(o *state.Object) *deletion {
	for i, d := range j.history.deletions {
		gone := j.history.manifests[d.object.Ref].deleted || o.Created() < d.step
		if o.Creator() != state.ByOperator || !gone || j.end.Objects[d.object.Ref] != nil && j.end.Objects[d.object.Ref].UID() == d.object.UID() {
			continue
		}
		if o.OwnedBy(d.object.UID()) {
			return &j.history.deletions[i]
		}
		others := j.history.liveNames()
		if name := d.object.Ref.Name; len(o.Owners()) == 0 && o.Created() > d.object.Created() &&
			(state.HasWord(o.Ref.Name, name, others) || o.Last().Fields().Mentions(name, others) || o.Ref.Kind == "Record") {
			return &j.history.deletions[i]
		}
	}
	return nil
}

func (h *userHistory) liveNames() (names []string) {
	for _, m := range h.live() {
		names = append(names, m.ref.Name)
	}
	return names
}

// isLeftover reports whether a difference from the reference is something that the operator created or
// changed for a deleted object.
func (j *judge) isLeftover(d state.Diff) bool {
	switch {
	case d.FoundObject == nil || d.Change == state.Stuck || state.IsStatus(d.Field):
		return false
	case d.Field == "":
		return j.leftBy(d.FoundObject) != nil
	}
	return slices.ContainsFunc(j.history.deletions, func(gone deletion) bool {
		if !j.history.manifests[gone.object.Ref].deleted || gone.object.Deleted == state.Never {
			return false
		}
		named := state.HasWord(d.Field+" "+fmt.Sprint(d.Found), gone.object.Ref.Name, j.history.liveNames())
		return named || gone.object.Custom && !d.FoundObject.Custom && d.FoundObject.Creator() == state.ByUser
	})
}

// isShared reports whether a deleted object may rightly have caused a difference. An operator may, for example,
// create one ClusterRole for the first Site and keep it for later ones. The reference run never had that Site, and so
// lacks the ClusterRole.
func (j *judge) isShared(d state.Diff) bool {
	deleted := slices.ContainsFunc(j.history.deletions, func(gone deletion) bool { return j.history.manifests[gone.object.Ref].deleted })
	if !deleted || j.isLeftover(d) {
		return false
	}
	terminating := slices.ContainsFunc(j.history.deletions, func(gone deletion) bool { return gone.object.Deleted == state.Never })
	return terminating || d.Change != state.Missing && j.standsAlone(d.Either()) && (!d.Either().IsSpec() || !state.IsStatus(d.Field))
}

// standsAlone reports whether an object has no owner, or is part of a child that has none.
func (j *judge) standsAlone(o *state.Object) bool {
	return len(o.Owners()) == 0 || slices.ContainsFunc(j.end.Children(), func(owner *state.Object) bool {
		return len(owner.Owners()) == 0 && o.OwnedBy(owner.UID())
	})
}

// leftoversOfFixed returns the children that outlive a deleted object whose manifest is fixed. The reference run
// deletes such an object too and has the same leftovers, so the comparison does not show them.
func (j *judge) leftoversOfFixed() (left []state.Diff) {
	for _, o := range j.end.Children() {
		d := state.Diff{Difference: state.Difference{Object: o.Ref, Change: state.Extra}, FoundObject: o}
		gone := j.leftBy(o)
		if gone == nil || state.IsKept(o.Ref.Kind) || j.awaitsCollector(d, j.end) {
			continue
		}
		m := j.history.manifests[gone.object.Ref]
		if !m.fixed || !m.deleted || gone.orphan || state.IsFinished(gone.object) || j.waited() == nil {
			continue
		}
		if j.waited().End().Objects[o.Ref] != nil {
			left = append(left, d)
		}
	}
	return left
}

// recreations returns the children that the operator creates again, and the fields that it sets again, although its cache
// shows that the user's object is being deleted.
func (j *judge) recreations() (all []state.Diff) {
	for _, d := range j.history.deletions {
		all = slices.Concat(all, j.recreationsAfter(d), j.resumptionsAfter(d))
	}
	return all
}

func (j *judge) recreationsAfter(d deletion) (all []state.Diff) {
	had := map[engine.Ref]bool{}
	for _, o := range j.ledger.Objects {
		switch role := state.RoleOf(o); {
		case o.Creator() != state.ByOperator || !slices.Contains(jsonobj.OwnerUIDs(o.Revisions[0].Content), d.object.UID()):
		case o.Created() < d.step:
			had[role] = had[role] || o.Deleted > d.step && o.Ref.Kind != "Job"
		case had[role] && j.Trace.Steps[o.Created()].Point.Verb != engine.VerbCommit && knows(j.Trace, d, o.Created()):
			had[role] = false
			all = append(all, state.Diff{Difference: state.Difference{Object: o.Ref, Change: state.Recreated}, FoundObject: o})
		}
	}
	return all
}

// knows reports whether the process that makes a request had the deletion in its cache before the reconcile began. A
// correct operator may act on a stale cache, or finish a reconcile that began earlier.
func knows(t *engine.Trace, d deletion, request int) bool {
	steps := t.Steps
	process, version := steps[request].Point.Process, steps[d.step].Version
	heard := state.Never
	for i := d.step; i < len(steps) && version > 0; i++ {
		s := &steps[i]
		switch {
		case s.Point.Process != process:
		case s.Point.Verb == engine.VerbStart && i < request:
			heard = state.Never
		case s.Point.Kind != d.object.Ref.Kind || s.Class() != engine.ClassOK:
		case s.Point.Verb == engine.VerbDeliver && s.Version == version:
			heard = i // the last of the process's caches counts
		case s.Point.Verb == "list" && s.Version >= version && heard == state.Never:
			heard = i
		}
	}
	return heard < request && !inReconcile(t, process, heard, request)
}

// inReconcile reports whether one reconcile of a process may have lasted from the step from until the step request.
// The notes of the process's work queues decide. Without such notes, an unbroken chain of requests counts as one
// reconcile.
func inReconcile(t *engine.Trace, process string, from, request int) bool {
	open, reports := map[[2]string]bool{}, false
	for i := range t.Notes {
		n := &t.Notes[i]
		if n.After > request {
			break
		}
		if key := [2]string{n.Source, n.Key}; n.Process == process && n.Op == protocol.QueueGet {
			open[key], reports = n.After <= from, true
		} else if n.Process == process && n.Op == protocol.QueueDone {
			open[key] = false
		}
	}
	if reports {
		for _, isOpen := range open {
			if isOpen {
				return true
			}
		}
		return false
	}
	steps := t.Steps
	began := steps[request].Raised
	for i := request - 1; i > from; i-- {
		if s := &steps[i]; s.Point.Process == process && s.Point.Verb != engine.VerbDeliver && s.At >= began {
			began = min(began, s.Raised)
		}
	}
	return began < steps[from].At
}
