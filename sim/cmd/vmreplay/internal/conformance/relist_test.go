package conformance

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

// A breaker is a transport between an informer and its server. cut closes all watches and blocks
// new lists and watches until restore. A watch that then resumes gets 410 Gone, as after a long
// outage. A reflector whose watch was very short relists without that error.
type breaker struct {
	next http.RoundTripper

	mu       sync.Mutex
	watches  []io.Closer
	restored chan struct{} // closed when requests may proceed
	expired  bool          // set from the cut until the next request; a resuming watch then gets 410 Gone
}

func newBreaker(next http.RoundTripper) *breaker {
	b := &breaker{next: next, restored: make(chan struct{})}
	close(b.restored)
	return b
}

func (b *breaker) cut() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.restored, b.expired = make(chan struct{}), true
	for _, w := range b.watches {
		_ = w.Close() // the watch is broken on purpose, so the error does not matter
	}
	b.watches = nil
}

func (b *breaker) restore() { close(b.restored) }

// RoundTrip implements http.RoundTripper.
func (b *breaker) RoundTrip(req *http.Request) (*http.Response, error) {
	query := req.URL.Query()
	watches := query.Get("watch") != ""
	resumes := watches && query.Get("sendInitialEvents") != "true"
	refused, restored, err := b.wait(req, resumes)
	if refused != nil || err != nil {
		return refused, err
	}
	resp, err := b.next.RoundTrip(req)
	if err == nil && watches {
		b.keep(resp.Body, restored)
	}
	return resp, err
}

// keep tracks an open watch. It closes a watch that was requested before the cut and answered after
// it, since their order is unknown.
func (b *breaker) keep(watch io.Closer, restored <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.restored != restored {
		_ = watch.Close() // the watch is broken on purpose, so the error does not matter
		return
	}
	b.watches = append(b.watches, watch)
}

// wait blocks a request until the breaker is restored, and returns the channel that it waited for.
// If a resuming watch must fail, it also returns the 410 response.
func (b *breaker) wait(req *http.Request, resumes bool) (*http.Response, <-chan struct{}, error) {
	b.mu.Lock()
	restored := b.restored
	b.mu.Unlock()
	select {
	case <-restored:
	case <-req.Context().Done():
		return nil, nil, req.Context().Err()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	refused := b.expired && resumes
	b.expired = false
	if refused {
		return expired(req), restored, nil
	}
	return nil, restored, nil
}

func expired(req *http.Request) *http.Response {
	const status = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410,"message":"too old resource version"}`
	return &http.Response{StatusCode: http.StatusGone, Request: req, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(status))}
}

// relist makes an informer miss a deletion, a deletion followed by a recreation, and an update. The
// informer learns of all three from a new list. It can only infer the deletion, so it reports a
// tombstone with the last known state.
func relist(t *caseRun) {
	for _, name := range []string{"gone", "again", "changed"} {
		t.configMap(name)
	}
	config := rest.CopyConfig(t.server.config)
	config.QPS = -1
	var b *breaker
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		b = newBreaker(next)
		return b
	})
	client := need(kubernetes.NewForConfig(config))(t)
	factory := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithNamespace(t.ns))
	informer := factory.Core().V1().ConfigMaps().Informer()
	events := make(chan string, 10)
	need(informer.AddEventHandler(reportingHandlers(events)))(t)
	factory.StartWithContext(t.ctx)
	t.noteSorted("the first list", events, 3)
	b.cut()
	t.ok(t.configMaps().Delete(t.ctx, "gone", metav1.DeleteOptions{}))
	t.ok(t.configMaps().Delete(t.ctx, "again", metav1.DeleteOptions{}))
	t.configMap("again")
	t.patch(t.configMaps(), "changed", types.MergePatchType, `{"data":{"a":"2"}}`)
	b.restore()
	t.noteSorted("the second list", events, 3)
	t.ok(t.configMaps().Delete(t.ctx, "changed", metav1.DeleteOptions{}))
	t.noteSorted("the watch after it", events, 1)
}

// reportingHandlers returns event handlers that send a description of each event to a channel.
func reportingHandlers(events chan<- string) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{
		AddFunc: func(o any) { events <- "added " + stateOf(o) },
		UpdateFunc: func(old, now any) {
			same := old.(*corev1.ConfigMap).UID == now.(*corev1.ConfigMap).UID
			events <- fmt.Sprintf("updated %s, from %s, the same object: %v", stateOf(now), stateOf(old), same)
		},
		DeleteFunc: func(o any) {
			if tombstone, ok := o.(cache.DeletedFinalStateUnknown); ok {
				events <- "tombstone of " + stateOf(tombstone.Obj)
				return
			}
			events <- "deleted " + stateOf(o)
		},
	}
}

func stateOf(o any) string {
	m := o.(*corev1.ConfigMap)
	return m.Name + " with a=" + m.Data["a"]
}

// noteSorted records the next n events in sorted order, because the events of one list are
// unordered.
func (t *caseRun) noteSorted(what string, events <-chan string, n int) {
	t.tb.Helper()
	var all []string
	for range n {
		select {
		case s := <-events:
			all = append(all, s)
		case <-t.ctx.Done():
			t.tb.Fatalf("%s: %s: want %d events, found %q", t.server.name, what, n, all)
		}
	}
	slices.Sort(all)
	t.note(what, all)
}
