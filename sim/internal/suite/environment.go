package suite

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/cluster"
	"github.com/vmreplay/vmreplay/sim/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/run/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/simulator/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A setting is what an environment gets from its run.
type setting struct {
	*Invocation
	// number counts the environments of the run, from 0.
	number   int
	roles    map[string]lockstep.Role
	releases *sync.Map
	post     lockstep.Post
	remark   func(wire.Remark)
	// recorder is nil unless the case has a FaultPlan.
	recorder *recorder
}

// An environment is the simulated cluster of one envtest.Environment.
type environment struct {
	setting
	name   string // wire.Server.Cluster
	server *server
	engine *engine.Engine
	shown  shownTrace
	isDown bool
	// kubernetes is the version of the cluster. The server and the engine work only inside its release.
	kubernetes kubeversion.VersionChoice
	release    emulation.Release
	entrance   emulation.Entrance
	// inbox holds the messages that the engine has not seen, and held the requests that it sees only later.
	inbox []lockstep.Arrival
	held  []heldRequest
	// open holds the unanswered requests and the watches, by ID.
	open map[uint64]connection
	// programs maps the running programs of the fakes from their names in the run to those in this cluster.
	programs map[string]string
}

type heldRequest struct {
	lockstep.Arrival
	until time.Duration
}

type connection struct{ fromSuite, isWatch bool }

func newEnvironment(s *wire.Server, kubernetes kubeversion.VersionChoice, in setting, now time.Duration) (*environment, error) {
	e := &environment{setting: in, name: s.Cluster, open: map[uint64]connection{}, programs: map[string]string{}}
	e.kubernetes = kubernetes
	release, args := emulation.ForServer(e.kubernetes.Version, s.Flags)
	e.release = release
	e.entrance = release.Entrance()
	defer release.Enter(context.Background())()
	seed := in.Seed + uint64(in.number)<<32 // two clusters must not issue the same UIDs
	e.server = &server{webhooks: webhooks{post: in.post, waiting: map[*engine.Request][]webhookCall{}}, remark: in.remark}
	config := engine.Config{Seed: seed, Start: in.Start, Server: e.server}
	config.PureReads = func() bool { return !e.server.api.Converts() }
	t := &tap{recorder: in.recorder, environment: e, pending: map[engine.Point]*Operation{}}
	if in.Plan != nil {
		config.Inject, config.Observe, config.Exchanges = t.inject, t.executed, in.Plan.KeepsTrace
	}
	e.engine = newEngine(config)
	e.engine.Advance(now)
	e.server.start(envtest.WithEtcdFlags(args, s.EtcdArgs), e.engine, seed, len(in.Fakes.Names) > 0)
	if in.Plan != nil {
		e.server.api.Observe(t.committed)
	}
	if in.Timing != Usual {
		e.engine.Pace(string(in.Timing), slowdown)
	}
	if in.Fakes.HasObjects {
		_, objects := cluster.Working()
		for _, o := range objects {
			if _, err := e.server.api.Load(o); err != nil {
				return nil, fmt.Errorf("--fakes: %w", err)
			}
		}
	}
	fakes := in.Fakes.definitions()
	simulator.LimitRequests(e.engine, fakes)
	_, err := cluster.New(standin.Host{Gate: e.engine, API: e.server.api}, fakes, in.Fakes.Names, latency.Complete(nil))
	return e, err
}

// admit takes a request, and reports whether it is for this cluster. The request's process becomes its actor.
func (e *environment) admit(a lockstep.Arrival, now time.Duration) bool {
	if fake, ok := e.programs[a.Process]; ok {
		a.Process, a.Header[wire.HeaderUser], a.Header[wire.HeaderGroup] = fake, "system:kube-controller-manager", "system:masters"
		a.Header["User-Agent"] = "kube-controller-manager"
		e.open[a.ID], e.inbox = connection{}, append(e.inbox, a)
		return true
	}
	if a.Header[wire.HeaderCluster] != e.name || e.isDown {
		return false
	}
	a.Process, e.open[a.ID] = a.Header[wire.HeaderActor], connection{fromSuite: true}
	delay := e.server.delayOf(&a, now)
	if a.Process == wire.ActorController {
		delay += thinkingTime
	}
	if a.Process == string(e.Timing) {
		delay += slowdown
	}
	if delay == 0 {
		e.inbox = append(e.inbox, a)
	} else {
		e.held = append(e.held, heldRequest{a, now + delay})
	}
	return true
}

// cancel drops a request or watch, and reports whether it was one of this cluster.
func (e *environment) cancel(id uint64) bool {
	if _, ok := e.open[id]; !ok {
		return false
	}
	delete(e.open, id)
	e.held = slices.DeleteFunc(e.held, func(h heldRequest) bool { return h.ID == id })
	e.inbox = append(e.inbox, lockstep.Arrival{Kind: lockstep.Cancel, ID: id})
	return true
}

// advance lets the engine work, and returns its actions and the time at which it has more to do.
func (e *environment) advance(now time.Duration) (_ []lockstep.Action, until time.Duration) {
	isDue := func(h heldRequest) bool { return h.until <= now }
	for _, h := range e.held {
		if isDue(h) {
			e.inbox = append(e.inbox, h.Arrival)
		}
	}
	e.held = slices.DeleteFunc(e.held, isDue)
	var turn lockstep.Turn
	e.entrance.Do(func() { turn = e.engine.Quiesced(now, e.inbox) })
	if !e.keepsTrace() {
		discardTrace(e.engine)
	} else if e.Plan.Shown != nil {
		e.shown.endTurn(e.engine.Trace(), e.recorder.shownLeft > 0)
	}
	e.inbox = e.inbox[:0]
	for i := range turn.Actions {
		e.follow(&turn.Actions[i])
	}
	for _, h := range e.held {
		turn.Until = min(turn.Until, h.until)
	}
	return turn.Actions, turn.Until
}

// follow records what an action opens or closes. It gives a program a name that no other cluster uses.
func (e *environment) follow(a *lockstep.Action) {
	switch a.Kind {
	case lockstep.Open:
		e.open[a.ID] = connection{fromSuite: e.open[a.ID].fromSuite, isWatch: true}
	case lockstep.Respond, lockstep.Fail, lockstep.End:
		delete(e.open, a.ID)
	case lockstep.Start:
		name := fmt.Sprintf("%s.cluster-%d", a.Process, e.number+1)
		e.programs[name], e.roles[name] = a.Process, lockstep.Role{Program: a.Process}
		e.releases.Store(name, e.release)
		a.Process = name
	}
}

// disconnect returns the actions with which the API server stops serving the suite.
func (e *environment) disconnect() (actions []lockstep.Action) {
	e.isDown = true
	for _, id := range slices.Sorted(maps.Keys(e.open)) {
		switch c := e.open[id]; {
		case !c.fromSuite:
			continue
		case c.isWatch:
			actions = append(actions, lockstep.Action{Kind: lockstep.End, ID: id})
		default:
			actions = append(actions, lockstep.Action{Kind: lockstep.Fail, ID: id, Error: lockstep.Refused})
		}
		e.cancel(id)
	}
	return actions
}

// stop returns the actions that end the cluster.
func (e *environment) stop() []lockstep.Action {
	actions := e.disconnect()
	for _, name := range slices.Sorted(maps.Keys(e.programs)) {
		actions = append(actions, lockstep.Action{Kind: lockstep.Stop, Process: name})
	}
	return actions
}
