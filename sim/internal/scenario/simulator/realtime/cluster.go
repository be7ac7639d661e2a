package realtime

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/util/cert"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// A RealProgram is an operator's binary and the pod in which it runs.
type RealProgram struct {
	Binary string
	Pod    agent.Pod
	// Dir is the directory from which the paths of Pod.Image lead.
	Dir string
}

// Config holds what all runs of one scenario share.
type Config struct {
	Assets   Binaries
	Scenario *run.LoadedScenario
	Programs map[string]*RealProgram // by process name
	// Kinds are the custom kinds whose CRDs are installed.
	Kinds []string
	// WithoutWebhooks names the webhooks that no program serves. They are not installed.
	WithoutWebhooks []string
	// Aliases let faults find objects with generated names.
	Aliases map[Lineage]string
	Pace    Pace
	// Started, if set, is called when a run has its servers.
	Started func(version string)
	// Stepped, if set, is called after each step of the timeline.
	Stepped func(*engine.Step)
}

// A Cluster makes runs, one at a time, each on servers of its own.
type Cluster struct {
	Config
	ctx context.Context //nolint:containedctx // a run.Runner takes none
	// certificate and key are those of all pods, and of the API server as the pods see it.
	certificate, key []byte
	tunnel           *tunnel
	current          *realRun
	// next holds servers that start while the current run mostly waits.
	next chan started
	err  error
}

type started struct {
	plane *Plane
	err   error
}

// Open prepares for runs, which end when ctx does. The caller must close the cluster.
func Open(ctx context.Context, config Config) (*Cluster, error) {
	c := &Cluster{Config: config, ctx: ctx}
	hosts := []string{"localhost"}
	for _, p := range c.Programs {
		for address := range p.Pod.Services {
			host, _, _ := strings.Cut(address, ":")
			hosts = append(hosts, host)
		}
	}
	var err error
	if c.certificate, c.key, err = cert.GenerateSelfSignedCertKey(apiHost, nil, hosts); err != nil {
		return nil, err
	}
	c.tunnel, err = openTunnel()
	return c, err
}

// Close stops the servers that no run has used.
func (c *Cluster) Close() {
	if c.next != nil {
		if s := <-c.next; s.err == nil {
			s.plane.Stop()
		}
	}
	c.tunnel.close()
}

// Err returns why a run could not be made. An oracle takes such a reference run for one without an end state, so a
// verdict counts only if Err is nil.
func (c *Cluster) Err() error { return c.err }

// Options returns the options with which simulator.Run uses the cluster.
func (c *Cluster) Options() simulator.Options {
	return simulator.InRealTime(simulator.Options{Seed: 1, Runner: c.run, Server: func(engine.Clock) (simulator.API, simulator.State) {
		api := c.current.connect()
		return api, EtcdState{ServerAPI: api}
	}}, func() bool { return c.current.clock.isBusy() })
}

// Prefetch starts the servers of the next run, if they are not starting yet.
func (c *Cluster) Prefetch() {
	if c.next != nil {
		return
	}
	o := StartOptions{Tunnel: c.tunnel.address(), PodCertificate: c.certificate, ServiceAccounts: simulator.ChecksServiceAccounts(c.Scenario)}
	if rbac := c.Scenario.Given.RBAC; rbac.Enforced() && rbac.OwnerReferences != nil && *rbac.OwnerReferences {
		o.Admission = []string{"OwnerReferencesPermissionEnforcement"}
	}
	next := make(chan started, 1)
	c.next = next
	go func() {
		plane, err := c.Assets.Start(c.ctx, o)
		next <- started{plane, err}
	}()
}

// run implements run.Runner.
func (c *Cluster) run(newEngine func(time.Time) protocol.Engine, o bubble.Options) protocol.Report {
	if c.err == nil {
		c.err = c.runOnce(newEngine, &o)
	}
	if c.err != nil {
		return protocol.Report{Hung: c.err.Error(), Aborted: true}
	}
	return protocol.Report{}
}

func (c *Cluster) runOnce(newEngine func(time.Time) protocol.Engine, o *bubble.Options) error {
	c.Prefetch()
	s := <-c.next
	if c.next = nil; s.err != nil {
		return s.err
	}
	defer s.plane.Stop()
	if c.Started != nil {
		c.Started(s.plane.Version)
	}
	r := newRun(c, s.plane, o)
	defer r.close()
	c.current = r
	c.tunnel.serves.Store(r)
	r.engine = newEngine(time.Now())
	if r.world, _ = simulator.ClusterOf(r.engine); r.world == nil { // the server has rejected an object, which the result tells
		return r.failure()
	}
	if err := errors.Join(r.failure(), r.allow(), r.api.AggregateRoles(), r.api.InstallWebhooks(c.WithoutWebhooks)); err != nil {
		return err
	}
	return r.loop()
}

// connect returns the API of a run, with the CRDs installed.
func (r *realRun) connect() *ServerAPI {
	resources := r.cluster.Scenario.Simulator().Resources()
	kinds := KindsOf(resources)
	maps.DeleteFunc(kinds, func(key string, _ apiserver.Resource) bool { return slices.Contains(bookkeeping, key) })
	r.api = NewServerAPI(r.ctx, ServerConfig{
		Plane: r.plane, Host: r, Clock: r, Kinds: kinds, Attribute: true, Aliases: r.cluster.Aliases,
		Memory: apiserver.New(apiserver.Options{Clock: r, Seed: 1, Resources: resources}),
	})
	r.api.Follow(1)
	if err := r.api.Define(r.cluster.Kinds); err != nil {
		r.Fail(err)
	}
	return r.api
}

// bookkeeping lists the kinds that kube-apiserver writes as a side effect of other requests. The change would count as
// the client's.
var bookkeeping = []string{"IPAddress"}
