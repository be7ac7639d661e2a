package migration

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
)

// Names of the queues.
const (
	// MigrationQueue holds migrations, as "namespace/name".
	MigrationQueue = "AddOrUpdateVMIMigration"
	// PodQueue holds VMs, as "namespace/VM", whose launcher pods were deleted.
	PodQueue = "DeletePod"
)

// workerPeriod is the delay before a worker that returned is started again (kube-ovn.md#queue).
const workerPeriod = 50 * time.Millisecond

type queue struct {
	name string
	workqueue.TypedRateLimitingInterface[string]
}

// defaultQueue returns a queue with client-go's default rate limiter: a per-key back-off of 5 ms
// doubling up to 1000 s, and an overall limit of 10 per second with a burst of 100.
func defaultQueue(name string) workqueue.TypedRateLimitingInterface[string] {
	return workqueue.NewTypedRateLimitingQueueWithConfig(
		workqueue.DefaultTypedControllerRateLimiter[string](),
		workqueue.TypedRateLimitingQueueConfig[string]{Name: name})
}

// A handler processes one key. An error requeues the key with back-off.
type handler func(ctx context.Context, key string) error

// handlers returns the variant's handlers for the two queues.
func (c *Controller) handlers() (migration, pod handler) {
	if c.variant == Wake {
		return c.settleMigration, c.settleVM
	}
	return c.handleMigration, c.cleanPorts
}

// startWorkers starts one worker for each queue.
func (c *Controller) startWorkers(ctx context.Context, running *sync.WaitGroup) {
	migration, pod := c.handlers()
	running.Go(func() { c.work(ctx, c.migrationQueue, migration) })
	running.Go(func() { c.work(ctx, c.podQueue, pod) })
}

// work runs one worker, which handles keys until ctx is done or the queue shuts down.
func (c *Controller) work(ctx context.Context, q queue, handle handler) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		for c.processNext(ctx, q, handle) {
		}
	}, workerPeriod)
}

// processNext handles one key and reports whether the worker should continue.
func (c *Controller) processNext(ctx context.Context, q queue, handle handler) bool {
	key, shutdown := q.Get()
	if shutdown {
		return false
	}
	defer q.Done(key)
	if ctx.Err() != nil {
		// A queue returns its remaining keys even after shutdown, but a process that is stopping
		// must not start new work.
		return false
	}
	err := handle(ctx, key)
	switch {
	case ctx.Err() != nil:
		return false
	case err != nil:
		q.AddRateLimited(key)
		c.log.Error(err, "not handled, the key goes back to the queue", "queue", q.name, "key", key, "failures", q.NumRequeues(key))
	default:
		q.Forget(key)
	}
	return true
}
