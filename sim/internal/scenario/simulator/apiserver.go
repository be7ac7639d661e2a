package simulator

import (
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// API is the interface through which the engine, the fakes and the timeline use a SimulatedCluster's API
// server. *apiserver.Server implements it, and so can a client of a real server. All methods are
// called from the engine's goroutine.
type API interface {
	fakekit.API
	engine.Server
	// Load stores an object exactly as the scenario gives it, including its uid and status.
	Load(content map[string]any) (*apiserver.Object, error)
	Evict(pod engine.Ref, opts metav1.DeleteOptions) error
	// Apply is like Load, but runs admission, as for a user's write.
	Apply(content map[string]any) (*apiserver.Object, error)
	// Observe registers a function that is called for every write, in order.
	Observe(func(engine.Change))
	// Version returns the resourceVersion of the last known write.
	Version() uint64
}

// State is the view of the cluster that a scenario's expressions evaluate. It reflects all writes
// that the engine has seen so far.
type State interface {
	Get(ref engine.Ref) (*apiserver.Object, error)
	List(kind, namespace string) []*apiserver.Object
	Count(kind string) int
}

// server creates the API server of a run.
func (o *Options) server(clock engine.Clock, w *SimulatedCluster) (API, State) {
	if o.Server != nil {
		return o.Server(clock)
	}
	s := apiserver.New(apiserver.Options{Clock: clock, Seed: o.Seed, Cluster: true, Resources: w.compiled.sim.resources, Webhooks: w.stubs.Webhook, Exec: w.stubs.Exec, Log: w.stubs.Log,
		Actions: w.compiled.sim.actions, DenyEviction: w.denyEviction,
		ServiceAccounts: ChecksServiceAccounts(w.Scenario), TokenVolumes: w.compiled.mountsTokens(), RBAC: w.compiled.rbacOptions(), Protobuf: o.servesProtobuf(w.compiled)})
	return s, s
}

// ChecksServiceAccounts reports whether a scenario's API server rejects a pod whose ServiceAccount is missing.
func ChecksServiceAccounts(s *run.LoadedScenario) bool {
	return s.Given.Settings["kube-apiserver.serviceAccounts"] == "true"
}

// mountsTokens reports whether new pods get a token volume. The scenario's setting overrides what the packs need.
func (s *compiled) mountsTokens() bool {
	if on, err := strconv.ParseBool(s.Given.Settings["kube-apiserver.tokenVolumes"]); err == nil {
		return on
	}
	return slices.ContainsFunc(s.sim.packs, func(p Pack) bool { return p.NeedsTokens != nil && p.NeedsTokens(s.activeFakes) })
}

// ProtobufSetting is the key of the setting that makes the API server answer in protobuf.
const ProtobufSetting = "kube-apiserver.protobuf"

// servesProtobuf reports whether clients that prefer protobuf get it. Without the setting they do so only
// from a live cluster, which has no run hash to keep.
func (o *Options) servesProtobuf(s *compiled) bool {
	if on, err := strconv.ParseBool(s.Given.Settings[ProtobufSetting]); err == nil {
		return on
	}
	return o.live
}

// Conclude evaluates the checks of a run that was not driven by Run. The world's engine must have
// seen all of its steps, whose times may be off by up to jitter.
func (w *SimulatedCluster) Conclude(jitter time.Duration) *run.Result {
	w.monitor.Jitter(jitter)
	r := &run.Result{Scenario: w.Scenario, Variant: w.Variant}
	w.result(r, &Options{})
	return r
}
