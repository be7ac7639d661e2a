package controllers

import (
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

// keyQueue is the type of the work queues of Kubernetes' controllers.
type keyQueue = workqueue.TypedRateLimitingInterface[string]

// An enqueueBatch collects the keys that an event handler enqueues, and adds each of them once when
// the handler returns.
//
// A handler may enqueue a key twice. For example, a pod that loses its owner enqueues a StatefulSet
// as its former owner and as its possible next owner. The key would be reconciled once or twice,
// depending on whether the Go scheduler runs the worker between the two calls.
type enqueueBatch struct {
	mutex           sync.Mutex
	runningHandlers int
	pending         []pendingKey
}

type pendingKey struct {
	queue keyQueue
	key   string
}

// interceptQueues routes the additions to all work queues of a controller through the batch.
func (b *enqueueBatch) interceptQueues(controller any) error {
	queues := fieldsOf[keyQueue](controller)
	if len(queues) == 0 {
		return unexpectedFields[keyQueue](controller, 0)
	}
	for _, queue := range queues {
		*queue = batchedQueue{*queue, b}
	}
	return nil
}

// add enqueues a key when the running handler returns, or at once if no handler runs.
func (b *enqueueBatch) add(queue keyQueue, key string) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.runningHandlers == 0 {
		queue.Add(key)
		return
	}
	added := pendingKey{queue, key}
	if !slices.Contains(b.pending, added) {
		b.pending = append(b.pending, added)
	}
}

func (b *enqueueBatch) startHandler() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.runningHandlers++
}

// finishHandler does not wait for other handlers, because one of them may be blocked in a request.
func (b *enqueueBatch) finishHandler() {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.runningHandlers--
	for _, added := range b.pending {
		added.queue.Add(added.key)
	}
	b.pending = nil
}

// A batchedQueue is a work queue whose immediate additions go through a batch.
type batchedQueue struct {
	keyQueue
	batch *enqueueBatch
}

func (q batchedQueue) Add(key string) { q.batch.add(q.keyQueue, key) }

func (q batchedQueue) AddAfter(key string, delay time.Duration) {
	if delay <= 0 {
		q.Add(key)
		return
	}
	q.keyQueue.AddAfter(key, delay)
}

// A batchedInformer tells a batch when its event handlers run.
type batchedInformer struct {
	cache.SharedIndexInformer
	batch *enqueueBatch
}

func (i batchedInformer) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	return i.SharedIndexInformer.AddEventHandler(batchedHandler{handler, i.batch})
}

type batchedHandler struct {
	handler cache.ResourceEventHandler
	batch   *enqueueBatch
}

func (h batchedHandler) OnAdd(object any, isInInitialList bool) {
	h.batch.startHandler()
	defer h.batch.finishHandler()
	h.handler.OnAdd(object, isInInitialList)
}

func (h batchedHandler) OnUpdate(before, after any) {
	h.batch.startHandler()
	defer h.batch.finishHandler()
	h.handler.OnUpdate(before, after)
}

func (h batchedHandler) OnDelete(object any) {
	h.batch.startHandler()
	defer h.batch.finishHandler()
	h.handler.OnDelete(object)
}
