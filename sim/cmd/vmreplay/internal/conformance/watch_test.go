package conformance

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
)

// follow opens a watch and returns a function that records its next n events.
func (t *caseRun) follow(r dynamic.ResourceInterface, o metav1.ListOptions) func(n int) {
	t.tb.Helper()
	if o.ResourceVersion == "0" {
		t.waitForCache(r)
	}
	w, err := r.Watch(t.ctx, o)
	if err != nil {
		t.noteError("watch", err)
		return func(int) {}
	}
	t.tb.Cleanup(w.Stop)
	return func(n int) {
		t.tb.Helper()
		for range n {
			t.noteEvent(t.next(w))
		}
	}
}

// waitForCache waits until the server's watch cache has all writes. A watch from resourceVersion 0
// starts from that cache, which can lag on a busy kube-apiserver.
func (t *caseRun) waitForCache(r dynamic.ResourceInterface) {
	t.tb.Helper()
	now := need(r.List(t.ctx, metav1.ListOptions{}))(t)
	_, err := r.List(t.ctx, metav1.ListOptions{
		ResourceVersion: now.GetResourceVersion(), ResourceVersionMatch: metav1.ResourceVersionMatchNotOlderThan,
	})
	t.ok(err)
}

// next waits for an event.
func (t *caseRun) next(w watch.Interface) (watch.Event, bool) {
	t.tb.Helper()
	ctx, cancel := context.WithTimeout(t.ctx, waitTimeout)
	defer cancel()
	select {
	case e, ok := <-w.ResultChan():
		return e, ok
	case <-ctx.Done():
		t.tb.Errorf("%s: no event within %s", t.server.name, waitTimeout)
		return watch.Event{}, false
	}
}

func (t *caseRun) noteEvent(e watch.Event, ok bool) {
	if !ok {
		t.note("watch", "closed")
		return
	}
	if u, is := e.Object.(*unstructured.Unstructured); is && e.Type == watch.Bookmark {
		// A bookmark's resourceVersion depends on unrelated writes.
		u.SetResourceVersion("")
	}
	if e.Type == watch.Error {
		t.noteError("event ERROR", apierrors.FromObject(e.Object))
		return
	}
	t.note("event "+string(e.Type), e.Object)
}
