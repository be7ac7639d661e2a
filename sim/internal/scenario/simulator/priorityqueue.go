package simulator

import (
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// PriorityQueue returns a controller-runtime priority queue that records its operations in the
// trace, like Queue. It has no Prometheus metrics, because updating them would wake it every 500
// ms.
func PriorityQueue(env *agent.Env, name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) priorityqueue.PriorityQueue[reconcile.Request] {
	const noMetrics = ""
	return tracedPriorityQueue{
		PriorityQueue: priorityqueue.New(noMetrics, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = limiter }),
		note:          func(op, key, text string) { env.Note(name, op, key, text) },
	}
}

type tracedPriorityQueue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	note func(op, key, text string)
}

func (q tracedPriorityQueue) AddWithOpts(o priorityqueue.AddOpts, items ...reconcile.Request) {
	op, text := protocol.QueueAdd, ""
	switch {
	case o.RateLimited:
		op = protocol.QueueRateLimited
	case o.After > 0:
		op, text = protocol.QueueAddAfter, o.After.String()
	}
	for _, item := range items {
		q.note(op, item.String(), text)
	}
	q.PriorityQueue.AddWithOpts(o, items...)
}

func (q tracedPriorityQueue) Add(item reconcile.Request) {
	q.AddWithOpts(priorityqueue.AddOpts{}, item)
}

func (q tracedPriorityQueue) AddAfter(item reconcile.Request, d time.Duration) {
	q.AddWithOpts(priorityqueue.AddOpts{After: d}, item)
}

func (q tracedPriorityQueue) AddRateLimited(item reconcile.Request) {
	q.AddWithOpts(priorityqueue.AddOpts{RateLimited: true}, item)
}

func (q tracedPriorityQueue) Forget(item reconcile.Request) {
	q.note(protocol.QueueForget, item.String(), "")
	q.PriorityQueue.Forget(item)
}

func (q tracedPriorityQueue) Done(item reconcile.Request) {
	q.note(protocol.QueueDone, item.String(), "")
	q.PriorityQueue.Done(item)
}

func (q tracedPriorityQueue) GetWithPriority() (reconcile.Request, int, bool) {
	item, priority, shutdown := q.PriorityQueue.GetWithPriority()
	if !shutdown {
		q.note(protocol.QueueGet, item.String(), "")
	}
	return item, priority, shutdown
}

func (q tracedPriorityQueue) Get() (reconcile.Request, bool) {
	item, _, shutdown := q.GetWithPriority()
	return item, shutdown
}
