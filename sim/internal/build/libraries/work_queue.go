package libraries

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// workQueue renames the constructors of the queues, and adds others under the old names that wrap the queue. A wrapper asks
// the rate limiter itself, so that it can report the delay. See tracing.TraceQueues.
var workQueue = &patch.Patch{
	Name:       "work-queue",
	Purpose:    "reports the operations of client-go's rate-limiting queues, and lets a probe enqueue their keys again",
	Necessity:  patch.AddsCapability,
	Capability: capability.QueueTracing,
	Module:     "k8s.io/client-go",
	Package:    "util/workqueue",
	Edits:      []patch.SourceEdit{renamed("NewTypedRateLimitingQueueWithConfig")},
	Adds: queueWrapper(tracedQueue("TypedRateLimitingInterface[T]", "TypedRateLimiter[T]") + `
func NewTypedRateLimitingQueueWithConfig[T comparable](limiter TypedRateLimiter[T], config TypedRateLimitingQueueConfig[T]) TypedRateLimitingInterface[T] {
	return vmreplayTraced[T](config.Name, limiter, NewTypedRateLimitingQueueWithConfigUntraced[T](limiter, config))
}
`),
	Older: []patch.PatchForm{{ // 0.27 to 0.30
		Edits: []patch.SourceEdit{renamed("NewRateLimitingQueueWithConfig")},
		Adds: queueWrapper(untypedQueue + `
func NewRateLimitingQueueWithConfig(limiter RateLimiter, config RateLimitingQueueConfig) RateLimitingInterface {
	return vmreplayTraced(config.Name, limiter, NewRateLimitingQueueWithConfigUntraced(limiter, config))
}
`),
	}, { // 0.25 and 0.26
		Edits: []patch.SourceEdit{
			renamed("NewRateLimitingQueue"), renamed("NewNamedRateLimitingQueue"), renamed("NewRateLimitingQueueWithDelayingInterface"),
		},
		Adds: queueWrapper(untypedQueue + oldestConstructors + `
func NewRateLimitingQueueWithDelayingInterface(inner DelayingInterface, limiter RateLimiter) RateLimitingInterface {
	return vmreplayTraced("", limiter, NewRateLimitingQueueWithDelayingInterfaceUntraced(inner, limiter))
}
`),
	}, { // up to 0.24
		Edits: []patch.SourceEdit{renamed("NewRateLimitingQueue"), renamed("NewNamedRateLimitingQueue")},
		Adds:  queueWrapper(untypedQueue + oldestConstructors),
	}},
}

// oldestConstructors wraps the two constructors that all versions up to 0.26 have.
const oldestConstructors = `
func NewRateLimitingQueue(limiter RateLimiter) RateLimitingInterface {
	return vmreplayTraced("", limiter, NewRateLimitingQueueUntraced(limiter))
}

func NewNamedRateLimitingQueue(limiter RateLimiter, name string) RateLimitingInterface {
	return vmreplayTraced(name, limiter, NewNamedRateLimitingQueueUntraced(limiter, name))
}
`

// renamed appends Untraced to the name of a constructor.
func renamed(function string) patch.SourceEdit {
	return patch.Func("util/workqueue/rate_limiting_queue.go", function).Rename(function + "Untraced")
}

func queueWrapper(code string) map[string]string {
	return map[string]string{"util/workqueue/vmreplay_rate_limiting_queue.go": code}
}

// untypedQueue is tracedQueue for the versions whose queues have no type parameter.
var untypedQueue = strings.NewReplacer("[T comparable]", "", "[T]", "", "item T", "item interface{}", "(T, bool)", "(interface{}, bool)").
	Replace(tracedQueue("RateLimitingInterface", "RateLimiter"))

// tracedQueue returns the source of the wrapper, given the types of a queue and of its rate limiter. The operations are
// named as in package protocol.
func tracedQueue(queue, limiter string) string {
	field, _, _ := strings.Cut(queue, "[")
	return strings.NewReplacer("QUEUE", queue, "LIMITER", limiter, "INNER", "q."+field).Replace(`package workqueue

import "time"

var vmreplayOnQueue func(name string) func(op string, item interface{}, delay time.Duration)

var vmreplayOnKey func(queue, key interface{}, enqueue func())

type vmreplayQueue[T comparable] struct {
	QUEUE
	limiter LIMITER
	note    func(op string, item interface{}, delay time.Duration)
}

func vmreplayTraced[T comparable](name string, limiter LIMITER, q QUEUE) QUEUE {
	if vmreplayOnQueue == nil {
		return q
	}
	return &vmreplayQueue[T]{q, limiter, vmreplayOnQueue(name)}
}

func (q *vmreplayQueue[T]) Add(item T) {
	q.note("add", item, 0)
	INNER.Add(item)
}

func (q *vmreplayQueue[T]) Done(item T) {
	q.note("done", item, 0)
	INNER.Done(item)
}

func (q *vmreplayQueue[T]) Forget(item T) {
	q.note("forget", item, 0)
	INNER.Forget(item)
}

func (q *vmreplayQueue[T]) AddAfter(item T, delay time.Duration) {
	q.note("add-after", item, delay)
	INNER.AddAfter(item, delay)
}

func (q *vmreplayQueue[T]) AddRateLimited(item T) {
	delay := q.limiter.When(item)
	q.note("add-rate-limited", item, delay)
	INNER.AddAfter(item, delay)
}

func (q *vmreplayQueue[T]) Get() (T, bool) {
	item, shutdown := INNER.Get()
	if !shutdown {
		q.note("get", item, 0)
	}
	if !shutdown && vmreplayOnKey != nil {
		vmreplayOnKey(q, item, func() { q.Add(item) })
	}
	return item, shutdown
}
`)
}
