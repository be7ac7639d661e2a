package realtime

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// A realRun drives one world. As the engine requires, one goroutine handles everything that arrives. A realRun
// implements Host.
type realRun struct {
	cluster *Cluster
	plane   *Plane
	options *bubble.Options
	ctx     context.Context //nolint:containedctx // it lives as long as the run
	cancel  context.CancelCauseFunc

	api    *ServerAPI
	engine protocol.Engine
	world  *simulator.SimulatedCluster
	clock  *clock
	// exchanges holds the requests that await their answer, and the open watches.
	exchanges map[uint64]*exchange
	requests  uint64
	ended     sync.WaitGroup // the processes
	// busySince is when the engine was last called, in Unix nanoseconds, or 0 if that call has returned.
	busySince atomic.Int64

	mu        sync.Mutex
	processes map[string]*process
	posted    []func()
	arrivals  []protocol.Arrival
	wake      chan struct{}
}

func newRun(c *Cluster, plane *Plane, o *bubble.Options) *realRun {
	r := &realRun{cluster: c, plane: plane, options: o, exchanges: map[uint64]*exchange{}, processes: map[string]*process{}, wake: make(chan struct{}, 1)}
	r.ctx, r.cancel = context.WithCancelCause(c.ctx)
	return r
}

// close kills the processes and waits for them.
func (r *realRun) close() {
	r.cancel(nil)
	r.ended.Wait()
}

// Elapsed implements engine.Clock. The CRDs are installed before there is an engine.
func (r *realRun) Elapsed() time.Duration {
	if r.world == nil {
		return 0
	}
	return r.world.Engine.Elapsed()
}

// Wall implements engine.Clock.
func (*realRun) Wall() time.Time { return time.Now() }

// Post implements Host.
func (r *realRun) Post(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.posted = append(r.posted, f)
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Step implements Host.
func (r *realRun) Step(p engine.Point, f func() engine.Outcome) { r.world.Engine.After(p, 0, f) }

// Fail implements Host.
func (r *realRun) Fail(err error) { r.cancel(err) }

func (r *realRun) failure() error { return context.Cause(r.ctx) }

func (r *realRun) takePosted() (posted []func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	posted, r.posted = r.posted, nil
	return posted
}

// loop drives the engine until the scenario has ended.
func (r *realRun) loop() error {
	r.clock = newClock(r.cluster.Pace, r.world.Engine.Trace(), r.cluster.Stepped, r.cpuTime)
	for r.failure() == nil {
		turn := r.turn()
		if turn.Done {
			break
		}
		posted := r.takePosted()
		for _, f := range posted {
			f()
		}
		if len(posted) > 0 || len(turn.Actions) > 0 {
			continue
		}
		select {
		case <-r.wake:
		case <-time.After(min(r.clock.waitFor(turn.Until), sampleInterval)):
		case <-r.ctx.Done():
		}
	}
	return r.failure()
}

// turn passes the arrivals to the engine, and carries out its actions.
func (r *realRun) turn() protocol.Turn {
	r.busySince.Store(time.Now().UnixNano())
	turn := r.engine.Quiesced(r.clock.now(), r.arrivals)
	r.busySince.Store(0)
	r.arrivals = nil
	r.clock.observe()
	var starting []*process
	for _, a := range turn.Actions {
		switch a.Kind {
		case protocol.Start:
			starting = append(starting, r.start(a.Process, a.Args))
		case protocol.Stop:
			if p := r.process(a.Process); p != nil {
				p.kill()
			}
		default:
			r.answer(a)
		}
	}
	if len(starting) > 0 {
		r.clock.standStill(func() { awaitStart(starting) })
	}
	return turn
}

func (r *realRun) process(name string) *process {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.processes[name]
}

// cpuTime returns the processor time of the operators that run.
func (r *realRun) cpuTime() (used time.Duration) {
	for name := range r.cluster.Programs {
		if p := r.process(name); p != nil {
			if s := p.sandbox.Load(); s != nil {
				used += s.CPUTime()
			}
		}
	}
	return used
}

// allow grants the permissions that the scenario adds to those of every process.
func (r *realRun) allow() error {
	rbac := r.cluster.Scenario.Given.RBAC
	if !rbac.Enforced() || len(rbac.Allow) == 0 {
		return nil
	}
	var rules []map[string][]string
	for _, p := range rbac.Allow {
		rule := map[string][]string{"verbs": {p.Verb}, "apiGroups": {p.Group}, "resources": {p.Resource}}
		if p.IsPath() {
			rule = map[string][]string{"verbs": {p.Verb}, "nonResourceURLs": {p.Resource}}
		}
		rules = append(rules, rule)
	}
	const group, name = "rbac.authorization.k8s.io", "vmreplay-allow"
	for kind, fields := range map[string]map[string]any{
		"ClusterRole": {"rules": rules},
		"ClusterRoleBinding": {
			"roleRef":  map[string]any{"apiGroup": group, "kind": "ClusterRole", "name": name},
			"subjects": []any{map[string]any{"apiGroup": group, "kind": "Group", "name": "system:authenticated"}},
		},
	} {
		fields["apiVersion"], fields["kind"], fields["metadata"] = group+"/v1", kind, map[string]any{"name": name}
		if _, err := r.api.Apply(fields); err != nil {
			return fmt.Errorf("rbac.allow: %w", err)
		}
	}
	return nil
}
