package cause

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// startsNoReconcile reports whether the last reconcile of a run has begun before the step of a change.
func startsNoReconcile(change int, last []visit) bool {
	return last != nil && last[0].after <= change
}

// ignoredEvent moves a mark to the function that sets up the watches of a reconciler, or else to the reconciler.
func (q *inquiry) ignoredEvent(m Mark, reconciler frame) Mark {
	setup := q.program.setup(reconciler)
	reconciler.Line = reconciler.start
	marked := cmp.Or(setup, reconciler)
	m.File, m.Line, m.Function, m.Act = marked.File, marked.Line, marked.Function, IgnoresEvent
	return m
}

// missingWatch returns the mistake of a reconciler that does not watch a child. All kinds of children that one function
// fails to watch count as one mistake. ok is false if that function is unknown.
func (q *inquiry) missingWatch(reconciler frame) (_ Mistake, ok bool) {
	setup := q.program.setup(reconciler)
	return Mistake{Class: ids.Unwatched, Where: setup.name()}, setup.File != ""
}

// unnoticed corrects the diagnosis d of an omitted write if the user has changed that child, and no reconcile has begun
// since. The passing run then repairs the child only by chance, for example at a restart, and the mistake is the missing
// watch that the oracle repairs finds without any fault.
func (q omissionInquiry) unnoticed(omitted *engine.Step, d Diagnosis) Diagnosis {
	reconciler := q.program.reconcilerOf(omitted)
	mistake, ok := q.missingWatch(reconciler)
	if !ok || len(omitted.Changes) == 0 {
		return d
	}
	child := omitted.Changes[0].Ref
	isChild := q.program.lastWrite(q.steps, func(s *engine.Step) bool { return creates(s, child) }) >= 0
	edit := lastIndex(q.steps, func(s engine.Step) bool { return s.Point.Process == engine.User && changes(&s, child) })
	if !isChild || !startsNoReconcile(edit, lastReconcileOf(reconciler, q.path)) {
		return d
	}
	return Diagnosis{Mistake: mistake, Former: cmp.Or(d.Former, d.Mistake), Mark: q.ignoredEvent(q.program.markRequest(omitted, Leaves), reconciler)}
}
