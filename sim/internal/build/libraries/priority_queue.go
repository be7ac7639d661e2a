package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// priorityQueue wraps a queue as workQueue does. That queue exists since release 0.20, and is the default since 0.23.
var priorityQueue = &patch.Patch{
	Name:       "priority-queue",
	Purpose:    "reports the operations of controller-runtime's priority queues, and lets a probe enqueue their keys again",
	Necessity:  patch.AddsCapability,
	Capability: capability.QueueTracing,
	Module:     controllerRuntime,
	Package:    "pkg/controller/priorityqueue",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/controller/priorityqueue/priorityqueue.go", "New").Replace(`return pq`, `return pq.vmreplayTraced(name)`),
	},
	Adds: map[string]string{
		"pkg/controller/priorityqueue/vmreplay_priorityqueue.go": `package priorityqueue

import "time"

var vmreplayOnQueue func(name string) func(op string, item interface{}, delay time.Duration)

var vmreplayOnKey func(queue, key interface{}, enqueue func())

type vmreplayQueue[T comparable] struct {
	*priorityqueue[T]
	note func(op string, item interface{}, delay time.Duration)
}

func (w *priorityqueue[T]) vmreplayTraced(name string) PriorityQueue[T] {
	if vmreplayOnQueue == nil {
		return w
	}
	return &vmreplayQueue[T]{w, vmreplayOnQueue(name)}
}

func (q *vmreplayQueue[T]) AddWithOpts(o AddOpts, items ...T) {
	if !o.RateLimited {
		op := "add"
		if o.After > 0 {
			op = "add-after"
		}
		for _, item := range items {
			q.note(op, item, o.After)
		}
		q.priorityqueue.AddWithOpts(o, items...)
		return
	}
	for _, item := range items {
		limited := o
		delay := q.rateLimiter.When(item)
		if o.After == 0 || delay < o.After {
			limited.After = delay
		}
		limited.RateLimited = false
		q.note("add-rate-limited", item, limited.After)
		q.priorityqueue.AddWithOpts(limited, item)
	}
}

func (q *vmreplayQueue[T]) Add(item T)                           { q.AddWithOpts(AddOpts{}, item) }
func (q *vmreplayQueue[T]) AddAfter(item T, delay time.Duration) { q.AddWithOpts(AddOpts{After: delay}, item) }
func (q *vmreplayQueue[T]) AddRateLimited(item T)                { q.AddWithOpts(AddOpts{RateLimited: true}, item) }

func (q *vmreplayQueue[T]) Done(item T) {
	q.note("done", item, 0)
	q.priorityqueue.Done(item)
}

func (q *vmreplayQueue[T]) Forget(item T) {
	q.note("forget", item, 0)
	q.priorityqueue.Forget(item)
}

func (q *vmreplayQueue[T]) GetWithPriority() (T, int, bool) {
	item, priority, shutdown := q.priorityqueue.GetWithPriority()
	if !shutdown {
		q.note("get", item, 0)
	}
	if !shutdown && vmreplayOnKey != nil {
		vmreplayOnKey(q, item, func() { q.Add(item) })
	}
	return item, priority, shutdown
}

func (q *vmreplayQueue[T]) Get() (T, bool) {
	item, _, shutdown := q.GetWithPriority()
	return item, shutdown
}
`,
	},
}
