package agent

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A RateLimitingQueue has the methods of client-go's
// workqueue.TypedRateLimitingInterface[T], so each is assignable to the other.
type RateLimitingQueue[T comparable] interface {
	Add(item T)
	Len() int
	Get() (item T, shutdown bool)
	Done(item T)
	ShutDown()
	ShutDownWithDrain()
	ShuttingDown() bool
	AddAfter(item T, duration time.Duration)
	AddRateLimited(item T)
	Forget(item T)
	NumRequeues(item T) int
}

// Queue wraps q so that its operations appear in the trace. Backoff checks and the explanation of a
// dropped key read those entries. Otherwise the result behaves like q.
func Queue[T comparable](env *Env, name string, q RateLimitingQueue[T]) RateLimitingQueue[T] {
	return notedQueue[T]{q, func(op string, item T, text string) { env.Note(name, op, fmt.Sprint(item), text) }}
}

type notedQueue[T comparable] struct {
	RateLimitingQueue[T]
	note func(op string, item T, text string)
}

// Add records the operation in the trace before performing it, as all producers do, while Get
// records it afterwards. So a worker's Get always follows the Add that woke it.

func (q notedQueue[T]) Add(item T) {
	q.note(protocol.QueueAdd, item, "")
	q.RateLimitingQueue.Add(item)
}

func (q notedQueue[T]) AddAfter(item T, d time.Duration) {
	q.note(protocol.QueueAddAfter, item, d.String())
	q.RateLimitingQueue.AddAfter(item, d)
}

func (q notedQueue[T]) AddRateLimited(item T) {
	q.note(protocol.QueueRateLimited, item, "")
	q.RateLimitingQueue.AddRateLimited(item)
}

func (q notedQueue[T]) Forget(item T) {
	q.note(protocol.QueueForget, item, "")
	q.RateLimitingQueue.Forget(item)
}

func (q notedQueue[T]) Done(item T) {
	q.note(protocol.QueueDone, item, "")
	q.RateLimitingQueue.Done(item)
}

func (q notedQueue[T]) Get() (T, bool) {
	item, shutdown := q.RateLimitingQueue.Get()
	if !shutdown {
		q.note(protocol.QueueGet, item, "")
	}
	return item, shutdown
}
