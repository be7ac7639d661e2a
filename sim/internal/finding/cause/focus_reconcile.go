package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A keyInquiry finds the reconciles of single queue keys in the path of the code, which does not itself say whose it is.
type keyInquiry struct{ *inquiry }

// keyOf returns the history in the failing run of the key whose reconcile makes a request, which may be of another run. The
// result is nil if that key is unknown, or if the inquiry has no focus.
func (q keyInquiry) keyOf(request *engine.Step) *check.Key {
	taken := q.takes[workerOf(request)]
	if taken == nil {
		return nil
	}
	for _, k := range check.Keys(q.Run.Trace, q.Check.At) {
		if idOf(k) == [3]string{taken.Process, taken.Source, taken.Key} && len(k.Attempts) > 0 {
			return k
		}
	}
	return nil
}

// named returns a copy of a mark that names the key whose reconcile makes a request.
func (q keyInquiry) named(m Mark, request *engine.Step) Mark {
	if k := q.keyOf(request); k != nil && m.File != "" {
		m.Queue = k.Queue
		m.Key = k.Name
	}
	return m
}

// lastReconcile returns the path of the last reconcile of the key that makes a request. If that key is unknown, the result is the
// last call of the request's reconciler, for any key.
func (q keyInquiry) lastReconcile(request *engine.Step) (path []visit) {
	reconciler, key := q.program.reconcilerOf(request), q.keyOf(request)
	if key == nil {
		return lastReconcileOf(reconciler, q.path)
	}
	attempt := key.Attempts[len(key.Attempts)-1]
	// From a rival's response or start until the next step, the reconciler runs for another key.
	rivalAfter := -1
	for _, v := range q.path {
		if v.after < attempt.FirstStep || v.after > attempt.LastStep || v.at < attempt.Start || v.at > attempt.End {
			continue
		}
		if path == nil {
			if v.enters(reconciler) {
				path = append(path, v)
			}
			continue
		}
		followsRival := v.after > path[0].after && q.isRival(&q.Run.Trace.Steps[v.after-1], request)
		if followsRival || v.enters(reconciler) {
			rivalAfter = v.after
		}
		if v.after != rivalAfter {
			path = append(path, v)
		}
	}
	if path == nil { // the entry was recorded for an earlier key at the same instant
		return lastReconcileOf(reconciler, q.path)
	}
	return path
}

// isRival reports whether two requests come from different keys of one queue.
func (q keyInquiry) isRival(a, b *engine.Step) bool {
	one, other := q.takes[workerOf(a)], q.takes[workerOf(b)]
	return one != nil && one != other && one.Process == other.Process && one.Source == other.Source
}

// lastRelevantRequest returns the index of the last request of the reconcile that has most to do with the failed check, or -1.
// That is a key which was dropped with work left, else the last writer of a checked object, else a key of the timeline's objects.
func (q keyInquiry) lastRelevantRequest() int {
	isDropped := func(s *engine.Step) bool {
		taken := q.takes[workerOf(s)]
		return taken != nil && q.Check.DroppedKeys.Has(taken.Process, taken.Source, taken.Key)
	}
	writesChecked := func(s *engine.Step) bool { return changesAny(s, q.isChecked) }
	isOfTimeline := func(s *engine.Step) bool {
		taken := q.takes[workerOf(s)]
		return taken != nil && slices.ContainsFunc(q.steps, func(user engine.Step) bool {
			return user.Point.Process == engine.User && user.Point.Object == taken.Key
		})
	}
	isOfOnlyKey := func(s *engine.Step) bool { return len(q.takes) == 1 && q.takes[workerOf(s)] != nil }
	for _, is := range []func(*engine.Step) bool{isDropped, writesChecked, isOfTimeline, isOfOnlyKey} {
		if i := lastIndex(q.steps, func(s engine.Step) bool { return q.program.isRequest(&s) && is(&s) }); i >= 0 {
			return i
		}
	}
	return -1
}
