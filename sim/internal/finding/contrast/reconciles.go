package contrast

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// noStep stands for a step that a run does not have.
const noStep = -1

// A reconcile is one attempt of a work queue key.
type reconcile struct {
	key   *check.Key
	index int // in the key's attempts
}

func (r *reconcile) attempt() *check.Attempt { return &r.key.Attempts[r.index] }

// isFinal reports whether the reconcile has ended without a requeue, and no other has followed.
func (r *reconcile) isFinal() bool {
	return r.index == len(r.key.Attempts)-1 && r.key.State() == check.KeyDropped
}

// queues holds the work queues of one process up to some time. It has no keys if the queues are not traced.
type queues struct {
	trace   *engine.Trace
	process string
	keys    []*check.Key
}

func queuesOf(t *engine.Trace, process string, until time.Duration) *queues {
	keys := slices.DeleteFunc(check.Keys(t, until), func(k *check.Key) bool { return k.Process != process })
	return &queues{t, process, keys}
}

// sender returns the reconcile that has sent the request of a step, or nil.
func (q *queues) sender(step int) *reconcile {
	for _, k := range q.keys {
		for i, a := range k.Attempts {
			if a.FirstStep <= step && step < a.LastStep && q.trace.Notes[a.FirstNote].Worker == q.trace.Steps[step].Worker {
				return &reconcile{k, i}
			}
		}
	}
	return nil
}

// firstAfter returns the first reconcile of a key that begins after a step, or nil. It prefers the key's own queue, which
// other code may lack or name differently.
func (q *queues) firstAfter(step int, like *check.Key) (first *reconcile) {
	hasQueue := slices.ContainsFunc(q.keys, func(k *check.Key) bool { return k.Queue == like.Queue })
	for _, k := range q.keys {
		isOtherQueue := hasQueue && k.Queue != like.Queue
		if isOtherQueue || !isSameName(k.Name, like.Name) {
			continue
		}
		i := slices.IndexFunc(k.Attempts, func(a check.Attempt) bool { return a.FirstStep > step })
		if i >= 0 && (first == nil || k.Attempts[i].FirstNote < first.attempt().FirstNote) {
			first = &reconcile{k, i}
		}
	}
	return first
}

func isSameName(a, b string) bool {
	return state.WithoutSuffixesAndTimes(a) == state.WithoutSuffixesAndTimes(b)
}

// eventOf returns the step of the watch event for which a handler has made a queue operation, or noStep.
func (q *queues) eventOf(n *engine.Note) int {
	isEnqueue := n.Op == protocol.QueueAdd || n.Op == protocol.QueueAddAfter
	if !isEnqueue || n.Process != q.process || n.Worker != "" || n.After == 0 {
		return noStep
	}
	if s := &q.trace.Steps[n.After-1]; s.Point.Process != q.process || s.At != n.At || !cause.IsDelivery(s) {
		return noStep
	}
	return n.After - 1
}

// enqueuedBy returns the names of the keys that a watch event has enqueued.
func (q *queues) enqueuedBy(event int) (names []string) {
	for i := range q.trace.Notes {
		if n := &q.trace.Notes[i]; q.eventOf(n) == event {
			names = append(names, n.Key)
		}
	}
	return names
}

// origin returns the step of the watch event that has led to a reconcile, or noStep. isRetry reports that the event has
// caused an earlier reconcile, since when the key has been requeued.
func (q *queues) origin(r *reconcile) (event int, isRetry bool) {
	for i := r.index; i >= 0; i-- {
		from, isRequeued := 0, false
		if i > 0 {
			from = r.key.Attempts[i-1].FirstNote
		}
		for j := from; j < r.key.Attempts[i].FirstNote; j++ {
			n := &q.trace.Notes[j]
			if n.Process != q.process || n.Source != r.key.Queue || n.Key != r.key.Name {
				continue
			}
			if event := q.eventOf(n); event != noStep {
				return event, i < r.index
			}
			isRequeued = isRequeued || n.Op == protocol.QueueRateLimited || n.Op == protocol.QueueAddAfter
		}
		if !isRequeued {
			break
		}
	}
	return noStep, false
}

// sameEvent returns the step that delivers what a watch event of another run does, and is nearest to it in time, or noStep.
func (q *queues) sameEvent(other *engine.Step, until time.Duration) int {
	name, fields := cause.PointName(other.Point), blurredFields(other.Revision)
	distance := func(step int) time.Duration { return (q.trace.Steps[step].At - other.At).Abs() }
	nearest := noStep
	for i := range q.trace.Steps {
		s := &q.trace.Steps[i]
		if s.At > until || s.Point.Kind != other.Point.Kind || !cause.IsDelivery(s) || cause.PointName(s.Point) != name {
			continue
		}
		isNearer := nearest == noStep || distance(i) < distance(nearest)
		if isNearer && maps.Equal(fields, blurredFields(s.Revision)) {
			nearest = i
		}
	}
	return nearest
}

func blurredFields(r engine.Revision) map[string]string {
	fields := state.FieldsByIndex(r)
	for path, value := range fields {
		fields[path] = state.Blur(value)
	}
	return fields
}

// failedRequest returns the step at which a reconcile fails with the same request as a step of another run, or nil.
func (q *queues) failedRequest(r *reconcile, like *engine.Step) *engine.Step {
	name := cause.PointName(like.Point.Requested())
	for i := r.attempt().FirstStep; i < r.attempt().LastStep; i++ {
		if s := &q.trace.Steps[i]; s.Failed() && cause.PointName(s.Point) == name {
			return s
		}
	}
	return nil
}
