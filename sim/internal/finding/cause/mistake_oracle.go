package cause

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A stateInquiry looks for the code that is responsible for a wrong final state.
type stateInquiry struct{ *inquiry }

// wrongEnd diagnoses a wrong final state that an oracle found. The result has no Mistake if the paths show no place at
// which the runs part. The type of the difference and the kinds involved then identify the bug.
func (q stateInquiry) wrongEnd(v *run.OracleFailure) Diagnosis {
	wrong := v.Differences[0]
	write := q.writeOf(v)
	if wrong.Change == oracle.Recreated {
		return q.recreation(wrong)
	}
	d, found := omissionInquiry(q).unfinished(nil)
	d.Rank = consequence.Violates
	if found {
		return d
	}
	if v.Oracle == oracle.CleansUp && wrong.Change == oracle.Stuck {
		d.Mistake, d.Mark = q.keptFinalizer(wrong.Object)
		return d
	}
	if write != nil {
		if i := q.duplicateOf(write); i >= 0 { // the operator created the object twice, and updates only one copy
			return q.duplicate(i)
		}
		d = q.byWrite(d, v, write)
	}
	if d.Mistake != (Mistake{}) || d.Mark.Act == IgnoresEvent || v.Oracle == oracle.CleansUp && q.content(q.ownerOf(wrong.Object)) != nil {
		return d
	}
	if parted, ok := q.part(v); ok {
		d.Mistake, d.Mark, d.Writer = parted.Mistake, parted.Mark, d.Mark
	}
	return d
}

// byWrite completes the diagnosis of a wrong object from the call stack of one of its writes: no reconcile follows the
// change, the reconcile returns before that write, or a helper for all kinds makes the write.
func (q stateInquiry) byWrite(d Diagnosis, v *run.OracleFailure, write *engine.Step) Diagnosis {
	wrong, stack := v.Differences[0], q.program.stack(write)
	reconciler := q.program.reconciler(stack)
	reconcile := lastReconcileOf(reconciler, q.path)
	d.Mark = q.program.markRequest(write, Leaves)
	at := q.program.departure(reconcile, stack)
	waits := v.Probe != nil && at != nil && isReturn(at.at) && reconciler.has(at.at)
	switch {
	case startsNoReconcile(q.changeOf(wrong), reconcile) && !waits:
		d.Mark = q.ignoredEvent(d.Mark, reconciler)
		if mistake, ok := q.missingWatch(reconciler); ok && v.Oracle == oracle.Repairs {
			d.Mistake = mistake
		}
	case wrong.Field == "" && wrong.Change == oracle.Extra && v.Probe == nil: // the path to a deletion is unknown
	case at != nil && isReturn(at.at) && (v.Probe != nil || at.doesNothing()):
		d.Mistake, d.Mark = at.mistake(), at.mark(Skips).about(write)
	case strings.HasPrefix(wrong.Field, "metadata.") && q.program.isHelper(stack[0]): // the same code merges the metadata of every kind
		d.Mistake = Mistake{ids.SharedWriter, stack[0].name(), string(wrong.Change)}
		d.Writer = stack[0].mark(Leaves).about(write)
		parted, _ := q.part(v)
		d.Mark = cmp.Or(parted.Mark, d.Writer)
	}
	return d
}

// keptFinalizer diagnoses an object whose deletion does not end. It marks the end of the last reconcile of the
// reconciler that has added the finalizer, because that reconciler has to remove it.
func (q stateInquiry) keptFinalizer(object engine.Ref) (Mistake, Mark) {
	added := q.program.lastSetting(q.Run.Trace, object, "metadata.finalizers")
	if added < 0 {
		return Mistake{}, Mark{}
	}
	m := q.endOfReconcile(added)
	if !m.Entered {
		return Mistake{}, m
	}
	m.Act, m.Request = Skips, "remove the finalizer"
	return Mistake{ids.Decides, m.functionName(), m.Condition}, m
}

// writeOf returns a write of the operator whose call stack shows which code is responsible for the first
// wrong object of a violation, or nil. If a restart corrects the object, that is the correcting write.
// Otherwise it is the first write of the object.
func (q stateInquiry) writeOf(v *run.OracleFailure) *engine.Step {
	wrong := v.Differences[0]
	steps := q.steps
	if v.Probe != nil {
		steps = v.Probe.Trace.Steps[v.Probe.First:v.Probe.Second]
	}
	isStatus := strings.HasPrefix(wrong.Field, "status")
	find := func(steps []engine.Step, matches func(engine.Change) bool) *engine.Step {
		for i := range steps {
			if s := &steps[i]; q.program.isWrite(s) && slices.ContainsFunc(s.Changes, matches) && (v.Probe != nil || created(s) != nil || isStatus && s.Point.Detail == "status") {
				return s
			}
		}
		return nil
	}
	sameKind := func(c engine.Change) bool { return c.Ref.Kind == wrong.Object.Kind }
	write := cmp.Or(find(steps, func(c engine.Change) bool { return c.Ref == wrong.Object }), find(steps, sameKind))
	if write == nil && q.Typical != nil {
		return find(q.Typical.Steps, sameKind)
	}
	return write
}

// duplicateOf returns the step at which a later reconcile repeats a creation with a generated name, while
// its cache still lacks the first object. It returns -1 if there is none.
func (q stateInquiry) duplicateOf(write *engine.Step) int {
	if ref := created(write); ref == nil || write.Point.Object == ref.Key() {
		return -1
	}
	site := q.program.site(q.program.stack(write))
	reconciler := q.program.reconcilerOf(write)
	first := -1
	for i := range q.steps {
		s := &q.steps[i]
		if !q.program.isWrite(s) || created(s) == nil || q.program.site(q.program.stack(s)) != site {
			continue
		}
		if first >= 0 && slices.ContainsFunc(q.path, func(v visit) bool {
			return first < v.after && v.after <= i && v.enters(reconciler) && !q.hasSeen(v.after, &q.steps[first])
		}) && sameOwner(s, &q.steps[first]) {
			return i
		}
		first = i
	}
	return -1
}

// hasSeen reports whether the process that made a creation has the new object in its cache after the given
// number of steps. The result is also true if the process does not watch the kind, and so has no cache that
// could lag.
func (q stateInquiry) hasSeen(steps int, creation *engine.Step) bool {
	isStale, unknown := staleObjects(q.steps[:steps], creation.Point.Process)[*created(creation)]
	return isStale || !unknown
}

// sameOwner reports whether two steps create objects with the same owners.
func sameOwner(a, b *engine.Step) bool {
	owners := func(s *engine.Step) any {
		return jsonobj.Field(s.Changes[0].After.Content(), "metadata", "ownerReferences")
	}
	return a.Changes[0].After != nil && b.Changes[0].After != nil && reflect.DeepEqual(owners(a), owners(b))
}

// recreation marks the reconciler that creates an object again, or sets a field again, while the sample is being deleted.
func (q stateInquiry) recreation(wrong oracle.Difference) Diagnosis {
	d := Diagnosis{Rank: consequence.Wasteful}
	if slices.Contains(q.Run.Failed(), check.HotLoop) || wrong.Field != "" { // the deletion does not end, or nothing undoes the write
		d.Rank = consequence.NeverRecovers
	}
	undoes := func(s *engine.Step) bool {
		return creates(s, wrong.Object) || wrong.Field != "" && changes(s, wrong.Object)
	}
	if i := q.program.lastWrite(q.steps, undoes); i >= 0 {
		d.Mark = q.program.reconcilerOf(&q.steps[i]).mark(Writes).about(&q.steps[i])
	}
	return d
}

// byEffect diagnoses a wrong state for which no passing run shows a missing write. It identifies the mistake
// by what is wrong, and keeps a failure that needs faults apart from one that does not.
func (q stateInquiry) byEffect() (d Diagnosis) {
	end := q.finalObjects()
	var place Mistake // where the runs part, if that is known
	switch demand := demandOf(q.Run.Scenario, q.Check.Name).(type) {
	case *check.DeletionsEnd:
		for c := range q.allChanges { // the deletion that began first is to blame
			if isTerminating(c.After) && isTerminating(end[c.Ref]) {
				d.Mistake = Mistake{Class: ids.DeletionHangs, Where: c.Ref.Kind}
				place, d.Mark = q.keptFinalizer(c.Ref)
				break
			}
		}
	case *check.ComplaintsEnd:
		d.Mark = q.lastPosition()
		d.Mistake = Mistake{Class: ids.Complains, Where: d.Mark.functionName()}
	case *check.Ends:
		all := demand.Mismatches(func(kind, key string) map[string]any {
			if r := end[engine.ParseKey(kind, key)]; r != nil {
				return r.Content()
			}
			return nil
		})
		if len(all) == 0 {
			return d
		}
		first := all[max(0, slices.IndexFunc(all, func(m check.Mismatch) bool { return !strings.HasPrefix(m.Field, "status") }))]
		wrong := oracle.Difference{Object: first.Object, Field: first.Field, Change: oracle.Changed}
		d = q.wrongEnd(&run.OracleFailure{Differences: []oracle.Difference{wrong}})
		if d.Mistake != (Mistake{}) && (d.Writer == Mark{} || d.Mistake.Class == ids.SharedWriter) {
			return d
		}
		place = d.Mistake
		part, _, _ := strings.Cut(wrong.Field, ".")
		d.Mistake = Mistake{ids.EndsWrong, wrong.Object.Kind, part}
	}
	if len(q.Faults) > 0 && d.Mistake != (Mistake{}) {
		d.Mistake.What += " after a fault"
	}
	if place != (Mistake{}) {
		d.Mistake, d.Former = place, d.Mistake
	}
	return d
}

// isTerminating reports whether the deletion of an object has begun. r may be nil.
func isTerminating(r engine.Revision) bool {
	return r != nil && jsonobj.Field(r.Content(), "metadata", "deletionTimestamp") != nil
}
