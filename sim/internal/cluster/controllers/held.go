package controllers

import (
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/cache"
)

// holdUntilWorkersRun delays the event handlers of one kind until the controller's workers have
// taken their first keys. Call it before the controller is constructed.
//
// It is for a controller with two queues, of which one feeds the other. For example, the endpoints
// controller queues each pod, and a pod worker then queues the pod's Services. Both queues fill
// while the caches synchronize, and all workers start at the same instant. A Service would be
// reconciled once or twice, depending on which worker the Go scheduler runs first.
func (f *informers) holdUntilWorkersRun(kind runtime.Object) {
	f.held, f.workersRun = reflect.TypeOf(kind), make(chan struct{})
}

// releaseHandlers waits for the caches as the controller does, so both stop waiting at the same
// instant. Virtual time passes only when every worker is blocked.
func (f *informers) releaseHandlers(stop <-chan struct{}) {
	defer close(f.workersRun)
	var synced []cache.InformerSynced
	for _, i := range f.all {
		synced = append(synced, i.HasSynced)
	}
	if cache.WaitForCacheSync(stop, synced...) {
		time.Sleep(time.Nanosecond) //nolint:forbidigo // in a bubble, where it is virtual
	}
}

// A heldInformer calls its event handlers only after release is closed. Its cache is not delayed.
type heldInformer struct {
	cache.SharedIndexInformer
	release <-chan struct{}
}

func (i heldInformer) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	return i.SharedIndexInformer.AddEventHandler(heldHandler{handler, i.release})
}

// A heldHandler blocks in OnAdd, which is enough: the first event of an informer is an addition,
// and the informer calls a handler for one event at a time.
type heldHandler struct {
	cache.ResourceEventHandler
	release <-chan struct{}
}

func (h heldHandler) OnAdd(object any, isInInitialList bool) {
	<-h.release
	h.ResourceEventHandler.OnAdd(object, isInInitialList)
}
