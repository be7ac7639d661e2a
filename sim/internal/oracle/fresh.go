package oracle

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A freshResult is the comparison of a run with its reference runs.
type freshResult struct {
	reference *reference
	// diffs are the differences that last, and on which both references agree.
	diffs []diff
	// reason says why differences were dropped, if any were.
	reason Reason
}

// compareWithFresh compares the end of the run with that of the folded scenario. The second reference
// and the longer run are made only if the first comparison finds something.
func (j *judge) compareWithFresh() *freshResult {
	if reason := j.incomparable(); reason != "" || !j.history.differs {
		return &freshResult{reason: reason}
	}
	first := j.reference(false)
	diffs, reason := j.against(first, j.ledger)
	if len(diffs) == 0 {
		return &freshResult{first, nil, reason}
	}
	second := j.reference(true)
	diffs, reason = j.confirm(diffs, first, second, j.ledger)
	if len(diffs) > 0 && j.waited() == nil {
		return &freshResult{first, nil, Unfinished}
	}
	if len(diffs) > 0 {
		diffs, reason = j.confirm(diffs, first, second, j.waited())
	}
	return &freshResult{first, diffs, reason}
}

// incomparable returns why no reference run can tell how the run should end, or "".
func (j *judge) incomparable() Reason {
	h := j.history
	switch {
	case h.refused:
		return RefusedEvent
	case !h.differs:
		return ""
	case h.scripted:
		return Scripted
	case slices.ContainsFunc(h.live(), func(m *manifest) bool { return isCustom(m.final) && isPaused(m.final) }):
		return KeptOnPurpose
	}
	for _, d := range h.deletions {
		switch {
		case d.orphan || retentionOf(d.object.content()) == keepsAll:
			return KeptOnPurpose
		case j.isInUse(d):
			return InvalidInput
		case isFinished(d.object) && h.manifests[d.object.ref].deleted:
			return FinishedWork
		}
	}
	return ""
}

// isInUse reports whether an object that stays deleted is named by one that remains.
func (j *judge) isInUse(d deletion) bool {
	deleted := j.history.manifests[d.object.ref]
	return deleted.deleted && slices.ContainsFunc(j.history.live(), func(m *manifest) bool { return m.refersTo(deleted) })
}

// confirm returns those of diffs that the end of l also has against the second reference.
func (j *judge) confirm(diffs []diff, first, second *reference, l *ledger) ([]diff, Reason) {
	again, reason := j.against(second, l)
	confirmed := map[diffKey][]diff{}
	for _, d := range again {
		confirmed[d.key()] = append(confirmed[d.key()], d)
	}
	random := map[string]bool{} // the kinds whose names differ between the references
	for _, o := range first.state.children() {
		isTwin := func(other *object) bool { return roleOf(other) == roleOf(o) }
		random[o.ref.Kind] = random[o.ref.Kind] || second.state.objects[o.ref] == nil && !slices.ContainsFunc(second.state.children(), isTwin)
	}
	return where(diffs, func(d diff) bool {
		return (d.Field != "" || !random[d.Object.Kind]) && slices.ContainsFunc(confirmed[d.key()], func(other diff) bool {
			return d.Change != Changed || alike(d.Expected, other.Expected, blur) && alike(d.Found, other.Found, blur)
		})
	}), reason
}

// against compares the end of l with a reference, and drops the differences that prove nothing.
func (j *judge) against(r *reference, l *ledger) ([]diff, Reason) {
	if r.broken {
		return nil, InvalidInput
	}
	end := l.end()
	diffs := (&comparison{expected: r.state, found: end}).diffs()
	diffs = where(diffs, func(d diff) bool {
		return !slices.Contains(j.history.namespaces, d.Object.Namespace) && (!j.history.nodesOut || !d.derived()) && !j.awaitsCollector(d, end)
	})
	if len(diffs) == 0 {
		return nil, ""
	}
	if j.isInvalid(r, end) {
		return nil, InvalidInput
	}
	if hasStuckRollout(diffs, end) {
		return nil, StuckRollout
	}
	var reason Reason
	errors := l.complaints(j.history.lastEdit(), len(l.trace.Steps))
	if immutable := where(diffs, func(d diff) bool { return isImmutable(d, end) }); len(immutable) > 0 {
		// An update that is rejected also holds back the other fields, and the objects after it.
		if errors.invalid || errors.outlasts(r.complaints) || waitsForVolume(immutable, end) {
			return nil, ImmutableField
		}
		diffs, reason = where(diffs, func(d diff) bool {
			return !isImmutable(d, end) && (!isStatus(d.Field) || j.wasBad(r)) && !mirrorsImmutable(d, immutable)
		}), ImmutableField
	}
	if j.Unanswered && errors.unanswered && !r.complaints.unanswered && len(j.history.edits) > 0 {
		// The operator asks the application before it restarts or removes members, and gets no answer.
		if evident := where(diffs, func(d diff) bool { return !d.derived() && d.Field != "spec.replicas" && j.isEvident(d, r) }); len(evident) < len(diffs) {
			diffs, reason = evident, UnhealthyBaseline
		}
	}
	if !r.state.Healthy() || r.complaints.persistent {
		if evident := where(diffs, func(d diff) bool { return j.isEvident(d, r) }); len(evident) < len(diffs) {
			diffs, reason = evident, UnhealthyBaseline
		}
	}
	return diffs, reason
}

// mirrorsImmutable reports whether a difference only repeats one in an immutable field of a volume, as an
// annotation with its size does.
func mirrorsImmutable(d diff, immutable []diff) bool {
	_, isText := d.Found.(string)
	return isText && d.Change == Changed && slices.ContainsFunc(immutable, func(other diff) bool {
		return isVolumeSpec(other) && strings.Contains(asJSON(other.Found), asJSON(d.Found)) && strings.Contains(asJSON(other.Expected), asJSON(d.Expected))
	})
}

func isVolumeSpec(d diff) bool {
	return d.Object.Kind == "PersistentVolumeClaim" || strings.HasPrefix(d.Field, "spec.volumeClaimTemplates")
}

// waitsForVolume reports whether a claim is not bound because of a spec that can no longer be changed.
// Operators leave it to the user to delete a claim.
func waitsForVolume(immutable []diff, end State) bool {
	return slices.ContainsFunc(immutable, isVolumeSpec) && slices.ContainsFunc(end.sorted(), func(o *object) bool {
		return o.ref.Kind == "PersistentVolumeClaim" && standin.String(o.content(), "status", "phase") != "Bound"
	})
}

// awaitsCollector reports whether an object is left only because the scenario has no garbage collector.
func (j *judge) awaitsCollector(d diff, end State) bool {
	if d.found == nil || slices.Contains(j.Scenario.Given.StandIns, "garbage-collector") {
		return false
	}
	objects := end.sorted()
	o := d.found
	for range objects { // owners may form a cycle
		if len(o.owners()) == 0 {
			return false
		}
		i := slices.IndexFunc(objects, func(owner *object) bool { return o.ownedBy(owner.uid()) && !owner.terminating() })
		if i < 0 {
			break
		}
		o = objects[i]
	}
	return true
}

// isInvalid reports whether the final manifests do not work when they are created afresh. An operator
// then rightly keeps what it had.
func (j *judge) isInvalid(r *reference, end State) bool {
	edits := j.history.edits
	if len(edits) == 0 {
		return false
	}
	fresh, since := r.state.children(), j.ledger.firstUser
	less := slices.ContainsFunc(end.children(), func(o *object) bool {
		return j.leftBy(o) == nil && !slices.ContainsFunc(fresh, func(other *object) bool { return other.ref.Kind == o.ref.Kind })
	})
	worse := r.complaints.invalid && !j.ledger.complaints(since, edits[0]).invalid
	hadWorkload := false
	for _, step := range edits {
		before := j.ledger.before(step)
		had := slices.DeleteFunc(before.children(), func(o *object) bool { return j.leftBy(o) != nil })
		less, hadWorkload = less || len(fresh) < len(had), hadWorkload || slices.ContainsFunc(had, isWorkload)
		// A spec whose pods never start does not get far enough to have the troubles of one whose pods run.
		stalled := !before.PodsHealthy() && r.state.PodsHealthy() && len(fresh) >= len(had)
		if !stalled && (len(had) > 0 || len(before.specs()) > 0) {
			settled := j.Trace.Steps[step].At-j.Trace.Steps[since].At >= transient
			worse = worse || len(r.state.newTroubles(before)) > 0 ||
				settled && r.complaints.outlasts(j.ledger.complaints(since, step))
		}
		since = step
	}
	switch {
	case worse || r.state.Failing() && !r.state.PodsHealthy():
		return true
	case r.state.Healthy() && isReady(r.state):
		return false
	}
	complains := r.complaints.persistent || r.complaints.addsTo(j.ledger.complaints(j.ledger.firstUser, edits[0]))
	return less && (!r.state.Healthy() || complains || len(fresh) == 0 || hadWorkload && !slices.ContainsFunc(fresh, isWorkload))
}

// isReady reports whether the user has custom resources, and all that have a status say that they are ready.
func isReady(s State) bool {
	ready := false
	for _, o := range s.specs() {
		says := hasPhase(o, restingWord.MatchString) || slices.ContainsFunc(standin.Items(o.content(), "status", "conditions"), func(c map[string]any) bool {
			return mainCondition.MatchString(standin.String(c, "type")) && c["status"] == "True"
		})
		if !says && o.touched != never {
			return false
		}
		ready = ready || says
	}
	return ready
}

// isEvident reports whether a difference counts although the operator is not content in the reference
// run either. Such an operator may hold back updates until the application is healthy, so it must have
// shown that it does not.
func (j *judge) isEvident(d diff, r *reference) bool {
	h := j.history
	switch {
	case d.Change == Stuck:
		return r.state.PodsHealthy() && j.wasBad(r)
	case d.Change == Missing && j.wasLost(d):
		return true
	case d.derived():
		return false
	case len(h.edits) == 0 || d.found != nil && j.leftBy(d.found) != nil:
		return true
	}
	return slices.ContainsFunc(j.Trace.Steps[h.edits[0]:], func(s engine.Step) bool {
		p := s.Point.Requested()
		ref := engine.ParseKey(p.Kind, p.Object)
		if j.ledger.actorOf(p.Process) != byOperator || !engine.IsWrite(p.Verb) || s.Class() != engine.ClassOK || h.manifests[ref] != nil {
			return false
		}
		if d.Field != "" && isWorkload(d.found) {
			return ref == d.Object && len(s.Changes) > 0
		}
		return j.end.objects[ref] != nil
	})
}

// hasStuckRollout reports whether a StatefulSet has the right template and a rolling update, and a pod
// of an older revision that is not ready. Kubernetes then waits until the user deletes that pod.
func hasStuckRollout(diffs []diff, end State) bool {
	return slices.ContainsFunc(diffs, func(d diff) bool {
		if d.Change != Stuck {
			return false
		}
		owner := standin.OwnerOf(d.found.content())
		set := end.objects[engine.Ref{Kind: "StatefulSet", Namespace: d.Object.Namespace, Name: owner.Name}]
		if set == nil || !d.found.ownedBy(set.uid()) || standin.String(set.content(), "spec", "updateStrategy", "type") == "OnDelete" {
			return false
		}
		isOld := standin.String(d.found.content(), "metadata", "labels", "controller-revision-hash") != standin.String(set.content(), "status", "updateRevision")
		return isOld && !slices.ContainsFunc(diffs, func(other diff) bool {
			return other.Object == set.ref && strings.HasPrefix(other.Field, "spec.template")
		})
	})
}
