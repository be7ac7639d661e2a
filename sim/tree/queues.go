package tree

import "strings"

// These edits make the work queues of a main function report their operations: see traceQueues in package lockstep. Each
// wraps the queue that a constructor returns. A wrapper asks the rate limiter itself, so that it can report the delay.

// workQueueEdit traces client-go's rate-limiting queues. It renames their constructors, and adds others under the old names.
var workQueueEdit = dependencyEdit{
	module:     "k8s.io/client-go",
	file:       "util/workqueue/rate_limiting_queue.go",
	without:    "its work queues are not traced",
	isMissed:   true,
	insertions: []insertion{renamed("NewTypedRateLimitingQueueWithConfig", "[")},
	added: tracedQueue("TypedRateLimitingInterface[T]", "TypedRateLimiter[T]") + `
func NewTypedRateLimitingQueueWithConfig[T comparable](limiter TypedRateLimiter[T], config TypedRateLimitingQueueConfig[T]) TypedRateLimitingInterface[T] {
	return vmreplayTraced[T](config.Name, limiter, NewTypedRateLimitingQueueWithConfigUntraced[T](limiter, config))
}
`,
	older: []dependencyEdit{{ // 0.27 to 0.30
		insertions: []insertion{renamed("NewRateLimitingQueueWithConfig", "(")},
		added: untypedQueue + `
func NewRateLimitingQueueWithConfig(limiter RateLimiter, config RateLimitingQueueConfig) RateLimitingInterface {
	return vmreplayTraced(config.Name, limiter, NewRateLimitingQueueWithConfigUntraced(limiter, config))
}
`,
	}, { // 0.25 and 0.26
		insertions: []insertion{
			renamed("NewRateLimitingQueue", "("), renamed("NewNamedRateLimitingQueue", "("), renamed("NewRateLimitingQueueWithDelayingInterface", "("),
		},
		added: untypedQueue + oldestConstructors + `
func NewRateLimitingQueueWithDelayingInterface(inner DelayingInterface, limiter RateLimiter) RateLimitingInterface {
	return vmreplayTraced("", limiter, NewRateLimitingQueueWithDelayingInterfaceUntraced(inner, limiter))
}
`,
	}, { // up to 0.24
		insertions: []insertion{renamed("NewRateLimitingQueue", "("), renamed("NewNamedRateLimitingQueue", "(")},
		added:      untypedQueue + oldestConstructors,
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

// renamed returns the insertion that appends Untraced to the name of a function. bracket follows that name.
func renamed(function, bracket string) insertion {
	return insertion{after: "\nfunc " + function, text: "Untraced", before: bracket}
}

// untypedQueue is tracedQueue for the versions whose queues have no type parameter.
var untypedQueue = strings.NewReplacer("[T comparable]", "", "[T]", "", "item T", "item interface{}", "(T, bool)", "(interface{}, bool)").
	Replace(tracedQueue("RateLimitingInterface", "RateLimiter"))

// tracedQueue returns the source of the wrapper, given the types of a queue and of its rate limiter. The operations are
// named as in package lockstep.
func tracedQueue(queue, limiter string) string {
	field, _, _ := strings.Cut(queue, "[")
	return strings.NewReplacer("QUEUE", queue, "LIMITER", limiter, "INNER", "q."+field).Replace(`package workqueue

import "time"

var vmreplayOnQueue func(name string) func(op string, item interface{}, delay time.Duration)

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

func (q *vmreplayQueue[T]) Add(item T)    { q.note("add", item, 0); INNER.Add(item) }
func (q *vmreplayQueue[T]) Done(item T)   { q.note("done", item, 0); INNER.Done(item) }
func (q *vmreplayQueue[T]) Forget(item T) { q.note("forget", item, 0); INNER.Forget(item) }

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
	return item, shutdown
}
`)
}

// priorityQueueEdit traces controller-runtime's priority queue, which exists since 0.20 and is the default since 0.23.
var priorityQueueEdit = dependencyEdit{
	module:     "sigs.k8s.io/controller-runtime",
	file:       "pkg/controller/priorityqueue/priorityqueue.go",
	without:    "its priority queues are not traced",
	isMissed:   true,
	insertions: []insertion{{after: "\n\treturn pq", text: ".vmreplayTraced(name)", before: "\n"}},
	added: `package priorityqueue

import "time"

var vmreplayOnQueue func(name string) func(op string, item interface{}, delay time.Duration)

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
		if delay := q.rateLimiter.When(item); o.After == 0 || delay < o.After {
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
func (q *vmreplayQueue[T]) Done(item T)                          { q.note("done", item, 0); q.priorityqueue.Done(item) }
func (q *vmreplayQueue[T]) Forget(item T)                        { q.note("forget", item, 0); q.priorityqueue.Forget(item) }

func (q *vmreplayQueue[T]) GetWithPriority() (T, int, bool) {
	item, priority, shutdown := q.priorityqueue.GetWithPriority()
	if !shutdown {
		q.note("get", item, 0)
	}
	return item, priority, shutdown
}

func (q *vmreplayQueue[T]) Get() (T, bool) {
	item, _, shutdown := q.GetWithPriority()
	return item, shutdown
}
`,
}
