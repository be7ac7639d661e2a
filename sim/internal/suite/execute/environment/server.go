package environment

import (
	"maps"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// history is how many writes of each kind the server keeps beyond those of the last 75 s. A real watch cache keeps 100.
const history = 500

// A server is the API server of an environment. It notes the answers in which it may differ from a real one.
type server struct {
	api      *apiserver.Server
	webhooks webhooks
	log      *requestlog.LogWriter // usually nil
	remark   func(wire.Remark)
	// instances are in the order of their starts. forFakes is active between the requests of the suite.
	instances []instance
	forFakes  *envtest.ServerInstance
	// aggregated holds the APIServices that have had a server of their own, by name.
	aggregated map[string]bool
	// crds holds the time at which each CRD was created, by name.
	crds map[string]time.Duration
	// described is the last result of Describe. The engine describes a request just before it raises it.
	described engine.RequestInfo
	// origin is the wire.HeaderOrigin of the request that is being served, or "".
	origin string
}

func (s *server) start(args []string, gate engine.Gate, seed uint64, hasFakes bool) {
	// StartAPIServer reports the ignored flags.
	s.api, _ = envtest.NewServer(args, apiserver.Options{Clock: gate, Seed: seed, History: history, Cluster: hasFakes, Webhooks: s.log.TapWebhooks(s.webhooks.call)})
	s.aggregated = map[string]bool{}
	envtest.Aggregate(s.api, gate, s.webhooks.post, func(apiService string) {
		s.aggregated[apiService] = true
		s.remark(wire.Remark{Kind: wire.AggregatedServer, Subject: apiService})
	})
	s.crds = map[string]time.Duration{}
	s.api.Observe(func(c engine.Change) {
		if c.Type == engine.Added && c.Ref.Kind == "CustomResourceDefinition" {
			s.crds[c.Ref.Name] = gate.Elapsed()
		}
	})
}

// Describe implements engine.Server.
func (s *server) Describe(r *engine.Request) engine.RequestInfo {
	s.activateFor(r.Header)
	defer s.forFakes.Activate()
	s.described = s.api.Describe(r)
	return s.described
}

// Described implements recorder.RequestSource.
func (s *server) Described() engine.RequestInfo { return s.described }

// Origin implements recorder.RequestSource.
func (s *server) Origin() string { return s.origin }

// Version implements recorder.RequestSource.
func (s *server) Version() uint64 { return s.api.Version() }

// SkipVersions implements recorder.RequestSource.
func (s *server) SkipVersions(next uint64) { s.api.SkipVersions(next) }

// Touch implements engine.Toucher.
func (s *server) Touch(ref engine.Ref) (uint64, error) { return s.api.Touch(ref) }

// JSON implements engine.Server.
func (s *server) JSON(r *engine.Request) ([]byte, error) {
	s.activateFor(r.Header)
	defer s.forFakes.Activate()
	return s.api.JSON(r)
}

// Serve implements engine.Server.
func (s *server) Serve(r *engine.Request) *engine.Response {
	s.webhooks.attempt(r)
	defer s.webhooks.attempt(nil)
	s.origin = r.Header[wire.HeaderOrigin]
	defer func() { s.origin = "" }()
	before := s.api.Version()
	receiver := s.activateFor(r.Header)
	defer s.forFakes.Activate()
	response, gap := receiver.Complete(r, s.api.Serve(r))
	s.remarkGap(r, gap)
	switch {
	case response.Status == http.StatusUnprocessableEntity && s.mayDependOnVersion(r, response):
		s.remark(wire.Remark{Kind: wire.Rejected, Subject: s.Describe(r).Kind})
	case response.Status == http.StatusNotImplemented:
		s.remark(wire.Remark{Kind: wire.Unsupported, Subject: r.Method + " " + r.Asked()})
	case response.Status == http.StatusGone: // etcd keeps the writes of at least five minutes
		s.remark(wire.Remark{Kind: wire.Unserved, Subject: "a list of " + r.Asked() + " at an old version"})
	case s.api.Version() != before:
		header := map[string]string{wire.HeaderChanged: "true"}
		maps.Copy(header, response.Header)
		response.Header = header
	}
	return response
}

// delayOf returns how long a request waits because it creates an object of a new CRD.
func (s *server) delayOf(a *protocol.Arrival, now time.Duration) time.Duration {
	rest, hasGroup := strings.CutPrefix(a.Path, "/apis/")
	if a.Method != http.MethodPost || !hasGroup {
		return 0
	}
	rest, _, _ = strings.Cut(rest, "?")
	group, _, _ := strings.Cut(rest, "/")
	// The server compares with the time of the condition Established, which has whole seconds.
	if created, ok := s.crds[path.Base(rest)+"."+group]; ok && now-created.Truncate(time.Second) < newCRDAge {
		return newCRDDelay
	}
	return 0
}
