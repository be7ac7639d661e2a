package oracle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

var cleansUp = oracle{
	name:     CleansUp,
	holds:    "no deletion has left anything behind",
	fails:    "the deletion is not cleaned up:",
	suspects: (*judge).uncleaned,
}

func (j *judge) uncleaned() (diffs []diff, reason Reason) {
	if len(j.history.deletions) == 0 {
		return nil, ""
	}
	if diffs = j.recreations(); len(diffs) > 0 {
		return diffs, "" // what else is left may follow from that
	}
	if stuck, reason := j.stuckDeletions(); len(stuck) > 0 || reason != "" {
		return stuck, reason // what is left waits for the finalizer
	}
	fresh := j.fresh()
	left := where(fresh.diffs, j.isLeftover)
	if fresh.reason == "" {
		left = append(left, j.leftoversOfFixed()...)
	}
	return left, fresh.reason
}

// stuckDeletions returns the deleted objects, and their children, that a finalizer of the operator
// keeps for good.
func (j *judge) stuckDeletions() (stuck []diff, reason Reason) {
	for _, d := range j.history.deletions {
		for _, o := range j.end.sorted() {
			finalizers := operatorsFinalizers(o)
			if len(finalizers) == 0 || !o.terminating() || o.uid() != d.object.uid() && !o.ownedBy(d.object.uid()) {
				continue
			}
			switch {
			case j.isInUse(d) || retentionOf(d.object.content()) == keepsAll || isPaused(d.object.content()):
				return nil, KeptOnPurpose
			case j.Unanswered || j.history.nodesOut:
				return nil, UnhealthyBaseline
			case j.waited() == nil:
				return nil, Unfinished
			}
			if later := j.waited().end().objects[o.ref]; later != nil && later.uid() == o.uid() {
				state := "terminating with the finalizer " + strings.Join(finalizers, ", ")
				stuck = append(stuck, diff{Difference: Difference{Object: o.ref, Field: "metadata.finalizers", Change: Stuck, Found: state}, found: o})
			}
		}
	}
	return stuck, ""
}

func operatorsFinalizers(o *object) (names []string) {
	finalizers, _ := standin.Field(o.content(), "metadata", "finalizers").([]any)
	for _, finalizer := range finalizers {
		name := fmt.Sprint(finalizer)
		if by, _ := o.writer("metadata.finalizers[" + generatedName(name) + "]"); by == byOperator && strings.ContainsAny(name, "./") && !strings.HasPrefix(name, "kubernetes.io/") {
			names = append(names, name)
		}
	}
	return names
}

// leftBy returns the deletion of the object for which the operator created o, or nil. o must be owned by
// it, or have no owner and mention its name.
func (j *judge) leftBy(o *object) *deletion {
	for i, d := range j.history.deletions {
		gone := j.history.manifests[d.object.ref].deleted || o.created() < d.step
		if o.creator() != byOperator || !gone || j.end.objects[d.object.ref] != nil && j.end.objects[d.object.ref].uid() == d.object.uid() {
			continue
		}
		if o.ownedBy(d.object.uid()) {
			return &j.history.deletions[i]
		}
		others := j.liveNames()
		if name := d.object.ref.Name; len(o.owners()) == 0 && o.created() > d.object.created() &&
			(hasWord(o.ref.Name, name, others) || o.last().fields().mentions(name, others) || o.ref.Kind == "Record") {
			return &j.history.deletions[i]
		}
	}
	return nil
}

func (j *judge) liveNames() (names []string) {
	for _, m := range j.history.live() {
		names = append(names, m.ref.Name)
	}
	return names
}

// isLeftover reports whether a difference from the reference is something that the operator created or
// changed for a deleted object.
func (j *judge) isLeftover(d diff) bool {
	switch {
	case d.found == nil || d.Change == Stuck || isStatus(d.Field):
		return false
	case d.Field == "":
		gone := j.leftBy(d.found)
		return gone != nil && !retentionOf(gone.object.content()).covers(d.found)
	}
	return slices.ContainsFunc(j.history.deletions, func(gone deletion) bool {
		if !j.history.manifests[gone.object.ref].deleted || gone.object.deleted == never {
			return false
		}
		named := hasWord(d.Field+" "+fmt.Sprint(d.Found), gone.object.ref.Name, j.liveNames())
		return named || gone.object.custom && !d.found.custom && d.found.creator() == byUser
	})
}

// isShared reports whether a difference may be an object that the operator set up for the first of the
// user's objects and keeps for later ones, or the lasting effect of a deleted object.
func (j *judge) isShared(d diff) bool {
	deleted := slices.ContainsFunc(j.history.deletions, func(gone deletion) bool { return j.history.manifests[gone.object.ref].deleted })
	if !deleted || j.isLeftover(d) {
		return false
	}
	terminating := slices.ContainsFunc(j.history.deletions, func(gone deletion) bool { return gone.object.deleted == never })
	return terminating || d.Change != Missing && j.standsAlone(d.object()) && (!d.object().isSpec() || !isStatus(d.Field))
}

// standsAlone reports whether an object has no owner, or is part of a child that has none.
func (j *judge) standsAlone(o *object) bool {
	return len(o.owners()) == 0 || slices.ContainsFunc(j.end.children(), func(owner *object) bool {
		return len(owner.owners()) == 0 && o.ownedBy(owner.uid())
	})
}

// leftoversOfFixed returns what is left of the deleted objects that the reference run has to delete too.
func (j *judge) leftoversOfFixed() (left []diff) {
	for _, o := range j.end.children() {
		d := diff{Difference: Difference{Object: o.ref, Change: Extra}, found: o}
		gone := j.leftBy(o)
		if gone == nil || kept.match(o.ref.Kind, "") || j.awaitsCollector(d, j.end) {
			continue
		}
		m := j.history.manifests[gone.object.ref]
		if !m.fixed || !m.deleted || gone.orphan || isFinished(gone.object) || retentionOf(m.final).covers(o) || j.waited() == nil {
			continue
		}
		if j.waited().end().objects[o.ref] != nil {
			left = append(left, d)
		}
	}
	return left
}

// recreations returns the children that the operator creates again although it knows that their owner
// is being deleted.
func (j *judge) recreations() (all []diff) {
	for _, d := range j.history.deletions {
		all = append(all, j.recreationsAfter(d)...)
	}
	return all
}

func (j *judge) recreationsAfter(d deletion) (all []diff) {
	had := map[engine.Ref]bool{}
	for _, o := range j.ledger.objects {
		switch role := roleOf(o); {
		case o.creator() != byOperator || !slices.ContainsFunc(standin.Items(o.revisions[0].content, "metadata", "ownerReferences"),
			func(owner map[string]any) bool { return owner["uid"] == d.object.uid() }):
		case o.created() < d.step:
			had[role] = had[role] || o.deleted > d.step && o.ref.Kind != "Job"
		case had[role] && j.Trace.Steps[o.created()].Point.Verb != engine.VerbCommit && j.knows(d, o.created()):
			had[role] = false
			all = append(all, diff{Difference: Difference{Object: o.ref, Change: Recreated}, found: o})
		}
	}
	return all
}

// knows reports whether the process that makes a request had the deletion in its cache before it began
// the reconcile.
func (j *judge) knows(d deletion, request int) bool {
	steps := j.Trace.Steps
	process, version := steps[request].Point.Process, steps[d.step].Version
	heard := never
	for i := d.step; i < len(steps) && version > 0; i++ {
		s := &steps[i]
		switch {
		case s.Point.Process != process:
		case s.Point.Verb == engine.VerbStart && i < request:
			heard = never
		case s.Point.Kind != d.object.ref.Kind || s.Class() != engine.ClassOK:
		case s.Point.Verb == engine.VerbDeliver && s.Version == version:
			heard = i // the last of the process's caches counts
		case s.Point.Verb == "list" && s.Version >= version && heard == never:
			heard = i
		}
	}
	return heard < request && !j.inReconcile(process, heard, request)
}

// inReconcile reports whether a process may have been in one reconcile from one step until a later
// request. Its work queues tell, or else an unbroken chain of requests.
func (j *judge) inReconcile(process string, from, request int) bool {
	open, reports := map[[2]string]bool{}, false
	for i := range j.Trace.Notes {
		n := &j.Trace.Notes[i]
		if n.After > request {
			break
		}
		if key := [2]string{n.Source, n.Key}; n.Process == process && n.Op == lockstep.QueueGet {
			open[key], reports = n.After <= from, true
		} else if n.Process == process && n.Op == lockstep.QueueDone {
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
	steps := j.Trace.Steps
	began := steps[request].Raised
	for i := request - 1; i > from; i-- {
		if s := &steps[i]; s.Point.Process == process && s.Point.Verb != engine.VerbDeliver && s.At >= began {
			began = min(began, s.Raised)
		}
	}
	return began < steps[from].At
}
