package oracle

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A freshResult is the comparison of a run with its reference runs.
type freshResult struct {
	reference *reference
	// diffs are the differences that last, and on which both references agree.
	diffs []state.Diff
	// reason says why differences were dropped, if any were.
	reason run.Reason
}

// compareWithFresh compares the end of the run with the end of the folded scenario. Most runs show no difference, so
// the second reference run and the longer run are made only to confirm one.
func (j *judge) compareWithFresh() *freshResult {
	if reason := j.history.incomparable(); reason != "" || !j.history.differs {
		return &freshResult{reason: reason}
	}
	first := j.reference(false)
	diffs, reason := j.against(first, j.ledger)
	if len(diffs) == 0 {
		return &freshResult{first, nil, reason}
	}
	second := j.reference(true)
	diffs, reason = j.confirm(diffs, first, second, j.ledger)
	if len(diffs) > 0 {
		if j.waited() == nil {
			return &freshResult{first, nil, Unfinished}
		}
		diffs, reason = j.confirm(diffs, first, second, j.waited())
	}
	diffs, requested := j.withoutRequested(diffs)
	return &freshResult{first, diffs, cmp.Or(requested, reason)}
}

// incomparable returns why no reference run can tell how the run should end, or "".
func (h *userHistory) incomparable() run.Reason {
	switch {
	case h.refused:
		return RefusedEvent
	case !h.differs:
		return ""
	case h.scripted:
		return Scripted
	}
	for _, d := range h.deletions {
		switch {
		case d.orphan:
			return KeptOnPurpose
		case h.isInUse(d):
			return InvalidInput
		case state.IsFinished(d.object) && h.manifests[d.object.Ref].deleted:
			return FinishedWork
		}
	}
	return ""
}

// isInUse reports whether a remaining object of the user still names a deleted one, as a Site names its Secret. The
// operator may then rightly hold up the deletion.
func (h *userHistory) isInUse(d deletion) bool {
	deleted := h.manifests[d.object.Ref]
	return deleted.deleted && slices.ContainsFunc(h.live(), func(m *manifest) bool { return m.refersTo(deleted) })
}

// confirm returns the diffs that the end of a run also has against the second reference run. The two reference runs
// differ in seed, start time and latency, so whatever they disagree on is noise, such as a random password.
func (j *judge) confirm(diffs []state.Diff, first, second *reference, l *state.Ledger) ([]state.Diff, run.Reason) {
	again, reason := j.against(second, l)
	confirmed := map[state.DiffKey][]state.Diff{}
	for _, d := range again {
		confirmed[d.Key()] = append(confirmed[d.Key()], d)
	}
	random := map[string]bool{} // the kinds whose names differ between the references
	for _, o := range first.state.Children() {
		isTwin := func(other *state.Object) bool { return state.RoleOf(other) == state.RoleOf(o) }
		random[o.Ref.Kind] = random[o.Ref.Kind] || second.state.Objects[o.Ref] == nil && !slices.ContainsFunc(second.state.Children(), isTwin)
	}
	return state.Where(diffs, func(d state.Diff) bool {
		return (d.Field != "" || !random[d.Object.Kind]) && slices.ContainsFunc(confirmed[d.Key()], func(other state.Diff) bool {
			return d.Change != state.Changed || state.Alike(d.Found, other.Found, state.Blur) &&
				(state.Alike(d.Expected, other.Expected, state.Blur) || j.isStalePayload(d, other.Expected))
		})
	}), reason
}

// against compares the end of a run with a reference run. It drops the differences that a correct operator could have
// too, and returns the reason if it dropped any.
func (j *judge) against(r *reference, l *state.Ledger) ([]state.Diff, run.Reason) {
	if r.broken {
		return nil, InvalidInput
	}
	end := l.End()
	diffs := j.compare(&state.Comparison{Expected: r.state, Found: end})
	diffs = state.Where(diffs, func(d state.Diff) bool {
		return !slices.Contains(j.history.namespaces, d.Object.Namespace) && (!j.history.nodesOut || !d.Derived()) && !j.awaitsCollector(d, end)
	})
	if len(diffs) == 0 {
		return nil, ""
	}
	if j.isInvalid(r, end) || j.isSpoiled(r, end) {
		return nil, InvalidInput
	}
	if hasStuckRollout(diffs, end) {
		return nil, StuckRollout
	}
	var reason run.Reason
	errors := complaintsIn(l, j.history.lastEdit(), len(l.Trace.Steps))
	if immutable := state.Where(diffs, func(d state.Diff) bool { return j.isImmutable(d, end) }); len(immutable) > 0 {
		// A rejected update also holds back its other fields, and the objects that the reconcile would write next.
		if errors.invalid || errors.outlasts(r.complaints) || waitsForVolume(immutable, end) {
			return nil, ImmutableField
		}
		diffs, reason = state.Where(diffs, func(d state.Diff) bool {
			return !j.isImmutable(d, end) && (!state.IsStatus(d.Field) || j.wasBad(r)) && !mirrorsImmutable(d, immutable)
		}), ImmutableField
	}
	if j.Unanswered && errors.unanswered && !r.complaints.unanswered && len(j.history.edits) > 0 {
		// The operator asks the application before it restarts or removes members, and gets no answer.
		evident := state.Where(diffs, func(d state.Diff) bool { return !d.Derived() && d.Field != "spec.replicas" && j.isEvident(d, r) })
		if len(evident) < len(diffs) {
			diffs, reason = evident, UnhealthyBaseline
		}
	}
	if !r.state.Healthy() || r.complaints.persistent {
		evident := state.Where(diffs, func(d state.Diff) bool { return j.isEvident(d, r) || isBesideWorkloads(d, diffs) })
		if len(evident) < len(diffs) {
			diffs, reason = evident, UnhealthyBaseline
		}
	}
	return diffs, reason
}

// mirrorsImmutable reports whether a difference only repeats one in an immutable field of a volume, as an
// annotation with its size does.
func mirrorsImmutable(d state.Diff, immutable []state.Diff) bool {
	_, isText := d.Found.(string)
	return isText && d.Change == state.Changed && slices.ContainsFunc(immutable, func(other state.Diff) bool {
		return isVolumeSpec(other) && strings.Contains(jsonobj.Format(other.Found), jsonobj.Format(d.Found)) && strings.Contains(jsonobj.Format(other.Expected), jsonobj.Format(d.Expected))
	})
}

func isVolumeSpec(d state.Diff) bool {
	return d.Object.Kind == "PersistentVolumeClaim" || strings.HasPrefix(d.Field, "spec.volumeClaimTemplates")
}

// waitsForVolume reports whether a claim is not bound because of a spec that can no longer be changed.
// Operators leave it to the user to delete a claim.
func waitsForVolume(immutable []state.Diff, end state.Snapshot) bool {
	return slices.ContainsFunc(immutable, isVolumeSpec) && slices.ContainsFunc(end.Sorted(), func(o *state.Object) bool {
		return o.Ref.Kind == "PersistentVolumeClaim" && jsonobj.String(o.Content(), "status", "phase") != "Bound"
	})
}

// awaitsCollector reports whether an object is left only because the scenario has no garbage collector.
func (j *judge) awaitsCollector(d state.Diff, end state.Snapshot) bool {
	if d.FoundObject == nil || slices.Contains(j.Scenario.Given.Fakes, "garbage-collector") {
		return false
	}
	objects := end.Sorted()
	o := d.FoundObject
	for range objects { // owners may form a cycle
		if len(o.Owners()) == 0 {
			return false
		}
		i := slices.IndexFunc(objects, func(owner *state.Object) bool { return o.OwnedBy(owner.UID()) && !owner.Terminating() })
		if i < 0 {
			break
		}
		o = objects[i]
	}
	return true
}

// isInvalid reports whether the final manifests do not work even when they are created afresh. An operator then
// rightly keeps the children of the earlier spec. There are two signs: the reference run is worse off than the run
// was before an edit, or it has fewer children and does not say that it is ready.
func (j *judge) isInvalid(r *reference, end state.Snapshot) bool {
	edits := j.history.edits
	if len(edits) == 0 {
		return false
	}
	fresh, since := r.state.Children(), j.ledger.FirstUser
	less := slices.ContainsFunc(end.Children(), func(o *state.Object) bool {
		return j.leftBy(o) == nil && !slices.ContainsFunc(fresh, func(other *state.Object) bool { return other.Ref.Kind == o.Ref.Kind })
	})
	worse := r.complaints.invalid && !complaintsIn(j.ledger, since, edits[0]).invalid
	hadWorkload := false
	for _, step := range edits {
		before := j.ledger.Before(step)
		had := slices.DeleteFunc(before.Children(), func(o *state.Object) bool { return j.leftBy(o) != nil })
		less, hadWorkload = less || len(fresh) < len(had), hadWorkload || slices.ContainsFunc(had, state.IsWorkload)
		// A spec whose pods never start does not get far enough to have the troubles of one whose pods run.
		stalled := !before.PodsHealthy() && r.state.PodsHealthy() && len(fresh) >= len(had)
		if !stalled && (len(had) > 0 || len(before.Specs()) > 0) {
			settled := j.Trace.Steps[step].At-j.Trace.Steps[since].At >= state.Transient
			worse = worse || len(r.state.NewTroubles(before)) > 0 ||
				settled && r.complaints.outlasts(complaintsIn(j.ledger, since, step))
		}
		since = step
	}
	switch {
	case worse || r.state.Failing() && !r.state.PodsHealthy():
		return true
	case r.state.Healthy() && r.state.SaysReady():
		return false
	}
	complains := r.complaints.persistent || r.complaints.addsTo(complaintsIn(j.ledger, j.ledger.FirstUser, edits[0]))
	return less && (!r.state.Healthy() || complains || len(fresh) == 0 || hadWorkload && !slices.ContainsFunc(fresh, state.IsWorkload))
}

// isEvident reports whether a difference counts although the reference run is unhealthy too. An operator may hold
// back updates until its application is healthy. A difference after an edit therefore counts only if the operator has
// written children since that edit.
func (j *judge) isEvident(d state.Diff, r *reference) bool {
	h := j.history
	switch {
	case d.Change == state.Stuck:
		return r.state.PodsHealthy() && j.wasBad(r)
	case d.Change == state.Missing && j.wasLost(d):
		return true
	case d.Derived():
		return false
	case len(h.edits) == 0 || d.FoundObject != nil && j.leftBy(d.FoundObject) != nil:
		return true
	}
	return slices.ContainsFunc(j.Trace.Steps[h.edits[0]:], func(s engine.Step) bool {
		p := s.Point.Requested()
		ref := engine.ParseKey(p.Kind, p.Object)
		if j.ledger.ActorOf(p.Process) != state.ByOperator || !engine.IsWrite(p.Verb) || s.Class() != engine.ClassOK || h.manifests[ref] != nil {
			return false
		}
		if d.Field != "" && state.IsWorkload(d.FoundObject) {
			return ref == d.Object && len(s.Changes) > 0
		}
		return j.end.Objects[ref] != nil
	})
}

// isBesideWorkloads reports whether one of the differences is in a field of a child, such as a Service, that an operator
// has no reason to hold back until its application is healthy. While a number of replicas is held back, any child may
// rightly follow that number.
func isBesideWorkloads(d state.Diff, all []state.Diff) bool {
	isScaling := slices.ContainsFunc(all, func(other state.Diff) bool { return other.Field == "spec.replicas" })
	return d.Field != "" && !d.Derived() && !d.FoundObject.Custom && !state.NeedsHealth(d.Difference) && !isScaling
}

// hasStuckRollout reports whether a StatefulSet has the right template and a rolling update, and a pod
// of an older revision that is not ready. Kubernetes then waits until the user deletes that pod.
func hasStuckRollout(diffs []state.Diff, end state.Snapshot) bool {
	return slices.ContainsFunc(diffs, func(d state.Diff) bool {
		if d.Change != state.Stuck {
			return false
		}
		owner := jsonobj.OwnerOf(d.FoundObject.Content())
		set := end.Objects[engine.Ref{Kind: "StatefulSet", Namespace: d.Object.Namespace, Name: owner.Name}]
		if set == nil || !d.FoundObject.OwnedBy(set.UID()) || jsonobj.String(set.Content(), "spec", "updateStrategy", "type") == "OnDelete" {
			return false
		}
		isOld := jsonobj.String(d.FoundObject.Content(), "metadata", "labels", "controller-revision-hash") != jsonobj.String(set.Content(), "status", "updateRevision")
		return isOld && !slices.ContainsFunc(diffs, func(other state.Diff) bool {
			return other.Object == set.Ref && strings.HasPrefix(other.Field, "spec.template")
		})
	})
}

// freshPath repeats the first reference run with call stacks, so that a diagnosis can compare the paths through the code.
// It returns nil if the named oracle uses no reference run, or if the judged run has no path.
func (j *judge) freshPath(name string) *engine.Trace {
	if !JudgesEdits(name) && name != Repairs || !slices.ContainsFunc(j.Trace.Ran, func(r engine.Ran) bool { return len(r.Path) > 0 }) {
		return nil
	}
	s := j.history.folded(0)
	s.Until += referenceTime
	return j.Recorded(s).Trace
}

// isSpoiled reports whether an oracle among the scenario's checks objects to a reference run. A scenario without that
// oracle has to keep failing.
func (j *judge) isSpoiled(r *reference, end state.Snapshot) bool {
	return slices.ContainsFunc(oracles, func(o Oracle) bool {
		return o.spoilsReference != nil && len(j.checksOf(o.Name)) > 0 && o.spoilsReference(j, r.state, end)
	})
}
