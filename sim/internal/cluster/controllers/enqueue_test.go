package controllers

import (
	"testing"

	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

func TestKeysOfAHandlerAreEnqueuedWhenItReturns(t *testing.T) {
	controller := &struct{ queue keyQueue }{workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())}
	defer controller.queue.ShutDown()
	batch := &enqueueBatch{}
	if err := batch.interceptQueues(controller); err != nil {
		t.Fatal(err)
	}
	handler := batchedHandler{batch: batch, handler: cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, _ any) {
		controller.queue.Add("a")
		controller.queue.AddAfter("b", 0)
		controller.queue.Add("a")
		if n := controller.queue.Len(); n != 0 {
			t.Errorf("want no key that a worker could take while the handler runs, got %d", n)
		}
	}}}
	handler.OnUpdate(nil, nil)
	controller.queue.Add("c")
	if n := controller.queue.Len(); n != 3 {
		t.Fatalf("want three keys, got %d", n)
	}
	for _, want := range []string{"a", "b", "c"} {
		if got, _ := controller.queue.Get(); got != want {
			t.Errorf("want the key %s, got %s", want, got)
		}
	}
}
