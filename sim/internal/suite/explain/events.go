package explain

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// testsWrites returns the changes that the failed test has made itself.
func (r *record) testsWrites() []write {
	own := map[*suite.Operation]bool{}
	for _, o := range r.operations {
		own[o] = isTestsOwn(o)
	}
	return filter(r.writes, func(w write) bool { return own[w.operation] })
}

// unheededBy returns the changes that others have made since a key was last enqueued or taken. It takes the objects that the
// key is known to depend on, or else the test's last write.
func (q *inquiry) unheededBy(s *suspect, since time.Duration) (all []UnheededWrite) {
	isLater := func(w write) bool { return w.step.At > since && w.step.Worker != workerOf(s.Key) }
	news := filter(filter(q.writes, isLater), func(w write) bool {
		isUsed := slices.ContainsFunc(s.operations, func(o *suite.Operation) bool { return covers(o.Object, w.Ref) })
		return isUsed || w.Ref.Key() == s.Name || slices.Contains(w.ownerKeys(), s.Name)
	})
	if len(news) == 0 {
		news = lastOf(filter(q.testsWrites(), isLater), 1)
	}
	for _, w := range lastOf(news, maxUnheeded) {
		all = append(all, q.followEvent(w))
	}
	return all
}

// unheededByAll implements FailureReport.Unheeded.
func (q *inquiry) unheededByAll(queues *engine.Trace) *UnheededWrite {
	writes := q.testsWrites()
	hasControllers := slices.ContainsFunc(q.trace.Steps, func(s engine.Step) bool { return isControllersWatch(s.Point) })
	if len(writes) == 0 || !hasControllers || q.report.Last == nil || engine.IsWrite(q.report.Last.Verb) {
		return nil
	}
	last := writes[len(writes)-1]
	isEnqueued := slices.ContainsFunc(queues.Notes, func(n engine.Note) bool { return isWakeUp(n) && n.At >= last.step.At })
	// Code that polls reacts without a queue.
	isAnswered := slices.ContainsFunc(q.operations, func(o *suite.Operation) bool { return !o.ByTest() && o.IsWrite() && o.At > last.step.At })
	if isEnqueued || isAnswered {
		return nil
	}
	unheeded := q.followEvent(last)
	return &unheeded
}

// isWakeUp reports whether a handler enqueues a key, perhaps with a delay, as opposed to a reconcile that requeues it.
func isWakeUp(n engine.Note) bool {
	enqueues := n.Op == protocol.QueueAdd || n.Op == protocol.QueueAddAfter || n.Op == protocol.QueueRateLimited
	return n.Worker == "" && enqueues
}

// lastWakeUp returns the time at which a handler has last enqueued a key, or 0.
func lastWakeUp(k *check.Key, queues *engine.Trace) time.Duration {
	for _, n := range slices.Backward(queues.Notes) {
		if isWakeUp(n) && n.Source == k.Queue && n.Key == k.Name {
			return n.At
		}
	}
	return 0
}

func isControllersWatch(p engine.Point) bool {
	return p.Process == wire.ActorController && p.Verb == "watch"
}

// followEvent finds out how far the watch event of a write has come.
func (r *record) followEvent(w write) UnheededWrite {
	u := UnheededWrite{APIAccess: r.accessOfWrite(w)}
	for i := range r.steps {
		step := &r.steps[i]
		p := &step.Point
		if p.Process != wire.ActorController || p.Kind != w.Ref.Kind {
			continue
		}
		if isControllersWatch(*p) {
			u.IsWatched = true
		}
		if p.Verb == engine.VerbDeliver && p.Object == w.Ref.Key() && step.Raised >= w.step.At {
			u.IsDelivered = true
		}
	}
	return u
}
