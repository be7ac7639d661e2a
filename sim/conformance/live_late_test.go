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

// TestLateWatch: where the real server's news of pods come late, the unpatched controller
// hangs, and all objects end as the simulation says they do then.
func TestLateWatch(t *testing.T) {
	p, server := named(t, "kube-ovn/restart-in-target-ready/none"), newPair(t)
	server.transport = latePods{server.transport}
	theirs, err := p.live(t, server)
	if err != nil {
		t.Fatal(err)
	}
	if len(theirs.failed) == 0 {
		t.Fatal("want the migration to hang, found that all checks hold")
	}
	if found := p.overtaken(t, theirs); !strings.Contains(found, " sees each Pod ") {
		t.Errorf("want a late watch of pods to explain the run, found %q", found)
	}
}

// latePods has the controllers' watches of pods fall behind.
type latePods struct{ http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (l latePods) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(req)
	if err == nil && strings.HasSuffix(req.URL.Path, "/pods") && req.URL.Query().Has("watch") {
		resp.Body = &lateBody{ReadCloser: resp.Body}
	}
	return resp, err
}

// A lateBody is behind from the pod of the story's migration on.
type lateBody struct {
	io.ReadCloser
	behind bool
}

// Read implements io.Reader.
func (b *lateBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if !b.behind && bytes.Contains(p[:n], []byte("migration-2")) {
		b.behind = true
		time.Sleep(2 * time.Second) // this is the fault itself: the test waits for nothing by it
	}
	return n, err
}
