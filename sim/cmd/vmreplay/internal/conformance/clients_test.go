package conformance

import (
	"errors"
	"net/http"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
)

// clients are the client libraries that controllers use. A case built on them records their return
// values instead of the HTTP traffic, because the server may choose the encoding of a response.
type clients struct {
	*caseRun
	config    *rest.Config
	typed     kubernetes.Interface
	dynamic   dynamic.Interface
	metadata  metadata.Interface
	discovery *discovery.DiscoveryClient

	mu       sync.Mutex
	warnings []string
}

// throughClients returns a case that records what the client libraries return.
func throughClients(name string, run func(*clients)) testCase {
	return testCase{name: "clients: " + name, run: func(t *caseRun) {
		c := &clients{caseRun: t, config: rest.CopyConfig(t.server.config)}
		c.config.UserAgent, c.config.QPS, c.config.WarningHandler = "tester", -1, c
		c.typed = need(kubernetes.NewForConfig(c.config))(t)
		c.dynamic = need(dynamic.NewForConfig(c.config))(t)
		c.metadata = need(metadata.NewForConfig(c.config))(t)
		c.discovery = need(discovery.NewDiscoveryClientForConfig(c.config))(t)
		run(c)
		c.mu.Lock()
		defer c.mu.Unlock()
		t.note("warnings", c.warnings)
	}}
}

// HandleWarningHeader implements rest.WarningHandler.
func (c *clients) HandleWarningHeader(_ int, _, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.warnings = append(c.warnings, text)
}

// noteResult records the result or error of a call.
func (c *clients) noteResult(result any, err error) {
	var status apierrors.APIStatus
	switch {
	case errors.As(err, &status):
		c.note("refused", status.Status())
	case err != nil:
		c.note("error", err.Error())
	default:
		c.note("result", result)
	}
}

// events records the next n events of a watch, or its end if it closes earlier.
func (c *clients) events(n int, w watch.Interface, err error) {
	if err != nil {
		c.noteResult(nil, err)
		return
	}
	defer w.Stop()
	late := time.After(waitTimeout)
	for range n {
		select {
		case e, ok := <-w.ResultChan():
			if !ok {
				c.note("end of the watch", nil)
				return
			}
			c.note(string(e.Type), e.Object)
		case <-late:
			c.note("nothing more", nil)
			return
		}
	}
}

// accepting returns a transport that sends the given Accept header.
func (c *clients) accepting(accept string) http.RoundTripper {
	return acceptor{need(rest.TransportFor(c.config))(c.caseRun), accept}
}

type acceptor struct {
	next   http.RoundTripper
	accept string
}

// RoundTrip implements http.RoundTripper.
func (a acceptor) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Accept", a.accept)
	return a.next.RoundTrip(r)
}
