//go:build conformance

package conformance

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// TestLateWatch delays the pod watch of a real server. The migration must get stuck under the
// unpatched controller, and all objects must end as in a simulated run with a lagging pod watch.
func TestLateWatch(t *testing.T) {
	p, server := namedRun(t, "kube-ovn/restart-in-target-ready/none"), newControlPlane(t)
	server.transport = latePods{server.transport}
	theirs, err := p.live(t, server)
	if err != nil {
		t.Fatal(err)
	}
	if len(theirs.failed) == 0 {
		t.Fatal("want the migration to get stuck, found that all checks pass")
	}
	if found := p.findLaggingWatch(t, theirs); !strings.Contains(found, " sees each Pod ") {
		t.Errorf("want a lagging pod watch to explain the run, found %q", found)
	}
}

// latePods is a transport that delays the controllers' pod watches.
type latePods struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (l latePods) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(req)
	if err == nil && strings.HasSuffix(req.URL.Path, "/pods") && req.URL.Query().Has("watch") {
		resp.Body = &lateBody{ReadCloser: resp.Body}
	}
	return resp, err
}

// A lateBody delays a watch once, at the first event that mentions the scenario's migration.
type lateBody struct {
	io.ReadCloser
	behind bool
}

// Read implements io.Reader.
func (b *lateBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if !b.behind && bytes.Contains(p[:n], []byte("migration-2")) {
		b.behind = true
		time.Sleep(2 * time.Second) // the injected fault, not a wait for a result
	}
	return n, err
}
