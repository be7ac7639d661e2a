package conformance

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/apiserver/loopback"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
)

// crdFolders are where the CRDs of both servers are: KubeVirt's, and some of all
// shapes that a schema can have, each with an object of its kind.
var crdFolders = []string{"../../fixtures/kubevirt/crds", shapesFolder}

// wall is a clock that shows the time of day, so that timestamps of both servers
// mean the same.
type wall struct{ start time.Time }

func (w wall) Elapsed() time.Duration { return time.Since(w.start) }
func (w wall) Wall() time.Time        { return time.Now() }

// simulated is our server.
func simulated(tb testing.TB) *server {
	tb.Helper()
	defined, err := crd.Load(crdFolders...)
	if err != nil {
		tb.Fatal(err)
	}
	resources := append(apiserver.Builtin(), crd.Merge(facts.Kinds(), defined)...)
	s := apiserver.New(apiserver.Options{Clock: wall{time.Now()}, Seed: 1, Resources: resources})
	for _, usual := range []map[string]any{ // what cases need of all that a real one begins with
		{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "default"}},
		{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": map[string]any{"name": "system-node-critical"}, "value": int64(2000001000)},
	} {
		if _, err := s.Create(usual); err != nil {
			tb.Fatal(err)
		}
	}
	listening, err := loopback.Listen(s.Handler(), 0)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := listening.Close(); err != nil {
			tb.Error(err)
		}
	})
	return &server{
		name:   "simulated",
		config: listening.Config(),
		compact: func(kind string) {
			s.Locked(func() {
				if err := s.Compact(kind); err != nil {
					tb.Fatal(err)
				}
			})
		},
	}
}
