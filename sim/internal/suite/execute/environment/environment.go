package environment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/recorder"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A RunSetting is what an environment gets from its run.
type RunSetting struct {
	*suite.Invocation
	// Number counts the environments of the run, from 0.
	Number   int
	Roles    map[string]coordinator.Role
	Releases *sync.Map
	Post     protocol.Post
	Remark   func(wire.Remark)
	// ClockAhead, which may be nil, points to how far the test binary has set its clock ahead.
	ClockAhead *time.Duration
	// Recorder is nil unless the case has a FaultPlan.
	Recorder *recorder.RunRecorder
}

// A SimulatedEnvironment is the simulated cluster of one envtest.Environment.
type SimulatedEnvironment struct {
	RunSetting
	name      string // wire.Server.Cluster
	keyPrefix string
	server    *server
	engine    *engine.Engine
	// tap is nil unless the case has a FaultPlan.
	tap *recorder.ClusterTap
	// recorded is nil until StopRecording.
	recorded *traceLength
	isPaused bool
	// release is that of the cluster's version. The server and the engine work only inside it.
	release  emulation.Release
	entrance emulation.Entrance
	// inbox holds the messages that the engine has not seen, and held the requests that it sees only later.
	inbox []protocol.Arrival
	held  []heldRequest
	// open holds the unanswered requests and the watches, by ID.
	open map[uint64]connection
	// programs maps the running programs of the fakes from their names in the run to those in this cluster.
	programs map[string]string
}

type heldRequest struct {
	protocol.Arrival
	until time.Duration
}

type connection struct {
	address string // of the kube-apiserver; empty for the connection of a fake
	isWatch bool
	began   time.Duration
	timeout time.Duration // wire.HeaderWatchTimeout, or 0
}

// New starts the cluster for an API server that the suite has asked for.
func New(s *wire.Server, kubernetes kubeversion.VersionChoice, in RunSetting, now time.Duration) (*SimulatedEnvironment, error) {
	e := &SimulatedEnvironment{RunSetting: in, name: s.Cluster, keyPrefix: keyPrefixOf(s), open: map[uint64]connection{}, programs: map[string]string{}}
	release, args := emulation.ForServer(kubernetes.Version, s.Flags)
	e.release = release
	e.entrance = release.Entrance()
	defer release.Enter(context.Background())()
	seed := in.Seed + uint64(in.Number)<<32 // two clusters must not issue the same UIDs
	e.server = &server{webhooks: webhooks{post: in.Post, waiting: map[*engine.Request][]webhookCall{}}, remark: in.Remark}
	logged, err := e.loggedServer(s, kubernetes.Version)
	if err != nil {
		return nil, err
	}
	config := engine.Config{Seed: seed, Start: in.Start, Server: logged}
	config.PureReads = func() bool { return !e.server.api.Converts() }
	if in.Plan != nil {
		e.tap = in.Recorder.NewTap(in.Number, e.server)
		config.Inject = e.inject
		config.Observe = e.executed
		config.Exchanges = in.Plan.KeepsTrace
	}
	e.engine = NewEngine(config)
	if e.tap != nil {
		e.tap.Attach(e.engine)
	}
	e.engine.Advance(now)
	gate := followingGate{Gate: e.engine, ahead: in.ClockAhead}
	e.server.start(envtest.WithEtcdFlags(args, s.EtcdArgs), gate, seed, len(in.Fakes.Names) > 0)
	e.StartAPIServer(s, kubernetes)
	if in.Plan != nil {
		e.server.api.Observe(e.committed)
	}
	if in.Timing != suite.Usual {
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
	fakes := Definitions(in.Fakes)
	simulator.LimitRequests(e.engine, fakes)
	_, err = cluster.New(fakekit.Host{Gate: gate, API: e.server.api}, fakes, in.Fakes.Names, latency.Complete(nil))
	return e, err
}

// Name returns the wire.Server.Cluster of the environment.
func (e *SimulatedEnvironment) Name() string { return e.name }

// Hash returns the hash of the cluster's trace so far.
func (e *SimulatedEnvironment) Hash() uint64 { return e.engine.Trace().Hash }

// Note adds a note of the test binary to the trace.
func (e *SimulatedEnvironment) Note(a protocol.Arrival) { e.inbox = append(e.inbox, a) }

// UpcomingEvents returns the watch events that are due together with the one of the last turn.
func (e *SimulatedEnvironment) UpcomingEvents() (actions []protocol.Action) {
	e.entrance.Do(func() { actions = e.engine.UpcomingEvents() })
	return actions
}

// Admit takes a request, and reports whether it is for this cluster. The request's process becomes its actor.
func (e *SimulatedEnvironment) Admit(a protocol.Arrival, now time.Duration) bool {
	if fake, ok := e.programs[a.Process]; ok {
		a.Process, a.Header[wire.HeaderUser], a.Header[wire.HeaderGroup] = fake, "system:kube-controller-manager", "system:masters"
		a.Header["User-Agent"] = "kube-controller-manager"
		e.open[a.ID], e.inbox = connection{}, append(e.inbox, a)
		return true
	}
	address := a.Header[wire.HeaderServer]
	if e.server.instanceAt(address) == nil || e.isPaused {
		return false
	}
	a.Process = a.Header[wire.HeaderActor]
	c := connection{address: address, began: now}
	if text := a.Header[wire.HeaderWatchTimeout]; text != "" {
		c.timeout, _ = time.ParseDuration(text) // the test binary has written a duration
	}
	e.open[a.ID] = c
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

// Cancel drops a request or watch, and reports whether it was one of this cluster.
func (e *SimulatedEnvironment) Cancel(id uint64) bool {
	if _, ok := e.open[id]; !ok {
		return false
	}
	delete(e.open, id)
	e.held = slices.DeleteFunc(e.held, func(h heldRequest) bool { return h.ID == id })
	e.inbox = append(e.inbox, protocol.Arrival{Kind: protocol.Cancel, ID: id})
	return true
}

// Advance lets the engine work, and returns its actions and the time at which it has more to do.
func (e *SimulatedEnvironment) Advance(now time.Duration) (_ []protocol.Action, until time.Duration) {
	isDue := func(h heldRequest) bool { return h.until <= now }
	for _, h := range e.held {
		if isDue(h) {
			e.inbox = append(e.inbox, h.Arrival)
		}
	}
	e.held = slices.DeleteFunc(e.held, isDue)
	var turn protocol.Turn
	e.entrance.Do(func() { turn = e.engine.Quiesced(now, e.inbox) })
	e.trimTrace()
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
func (e *SimulatedEnvironment) follow(a *protocol.Action) {
	switch a.Kind {
	case protocol.Open:
		c := e.open[a.ID]
		c.isWatch = true
		e.open[a.ID] = c
	case protocol.Respond, protocol.Fail, protocol.End:
		delete(e.open, a.ID)
	case protocol.Start:
		name := fmt.Sprintf("%s.cluster-%d", a.Process, e.Number+1)
		e.programs[name], e.Roles[name] = a.Process, coordinator.Role{Program: a.Process}
		e.Releases.Store(name, e.release)
		a.Process = name
	}
}

// Stop returns the actions that end the cluster.
func (e *SimulatedEnvironment) Stop() []protocol.Action {
	actions := e.Pause()
	for _, name := range slices.Sorted(maps.Keys(e.programs)) {
		actions = append(actions, protocol.Action{Kind: protocol.Stop, Process: name})
	}
	return actions
}
