package conformance

import (
	"net/http"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/loopback"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// crdFolders hold the CRDs of both servers: KubeVirt's, and one for each schema feature with a
// sample object.
var crdFolders = []string{"../../../../../fixtures/kubevirt/crds", shapesFolder}

// wallClock is a real-time clock, so that the timestamps of both servers are comparable.
type wallClock struct{ start time.Time }

func (w wallClock) Elapsed() time.Duration { return time.Since(w.start) }
func (w wallClock) Wall() time.Time        { return time.Now() }

// caseResources returns the kinds of the API cases.
func caseResources(tb testing.TB) []apiserver.Resource {
	tb.Helper()
	defined, err := crd.Load(crdFolders...)
	if err != nil {
		tb.Fatal(err)
	}
	return append(apiserver.Builtin(), crd.Merge(facts.Kinds(), defined)...)
}

// simulated starts the simulated server for the API cases.
func simulated(tb testing.TB) *server {
	tb.Helper()
	return simulatedAs(tb, emulation.Release{})
}

// simulatedAs is like simulated, with a server that emulates a release.
func simulatedAs(tb testing.TB, release emulation.Release) *server {
	tb.Helper()
	resources := caseResources(tb)
	defer release.Enter(tb.Context())()
	s := apiserver.New(apiserver.Options{Clock: wallClock{time.Now()}, Seed: 1, Resources: resources, Protobuf: true})
	for _, usual := range []map[string]any{ // the initial objects of a real server that cases need
		{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "default"}},
		{"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": map[string]any{"name": "system-node-critical"}, "value": int64(2000001000)},
	} {
		if _, err := s.Create(usual); err != nil {
			tb.Fatal(err)
		}
	}
	return listen(tb, s, s.Handler())
}

// listen serves the handler of a simulated server until the test ends, in the caller's release.
func listen(tb testing.TB, s *apiserver.Server, handler http.Handler) *server {
	tb.Helper()
	release := emulation.Current()
	listening, err := loopback.Listen(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer release.Enter(r.Context())()
		handler.ServeHTTP(w, r)
	}), 0)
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
		touch: func(ref engine.Ref) (err error) {
			defer release.Enter(tb.Context())()
			s.Locked(func() { _, err = s.Touch(ref) })
			return err
		},
		compact: func(kind string) {
			s.Locked(func() {
				if err := s.Compact(kind); err != nil {
					tb.Fatal(err)
				}
			})
		},
	}
}
