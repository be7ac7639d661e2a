package simulator

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/controllers"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/polling"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/stubs"
)

// A SimulatedCluster is the simulated cluster of one run. The engine drives it, and it does not depend on the
// synctest bubble.
type SimulatedCluster struct {
	Scenario *run.LoadedScenario
	Variant  string
	API      API
	Engine   *engine.Engine

	compiled      *compiled // the parts of LoadedScenario
	state         State
	cluster       *cluster.Cluster
	stubs         *stubs.ScenarioStubs
	started       map[string]func(op string, args []string) ([]byte, error) // the results of System.Start, by name
	monitor       *check.Monitor
	timeline      *timeline
	manifests     manifests
	bound         time.Duration // time allowed to converge (Options.Bound); 0 outside a search
	exitHistories map[string]*exitHistory
	// running holds the controllers that have been started and not stopped since.
	running map[string]bool
	called  calledSystems
	modes   map[string]agent.Mode // the modes that restarts have set, by process
	ending  ending
	skipper *polling.Skipper // nil unless polls are skipped

	podLimit *controllers.PodLimit
}

// engineClock gives the API server the engine's clock. The indirection is needed because the server
// is created first.
type engineClock struct{ engine *engine.Engine }

func (w *engineClock) Elapsed() time.Duration { return w.engine.Elapsed() }
func (w *engineClock) Wall() time.Time        { return w.engine.Wall() }

// gate returns the engine as the fakes and the timeline use it.
func (w *SimulatedCluster) gate() engine.Gate {
	if w.ending.options.inRealTime() {
		return machineGate{w.Engine}
	}
	return w.Engine
}

// NewWorld builds the initial state of a scenario, with the processes' clocks at start. It fails if
// the API server rejects one of the scenario's objects, or if a fake cannot be built.
func NewWorld(s *run.LoadedScenario, variant string, start time.Time, o Options) (*SimulatedCluster, error) {
	loaded := compiledOf(s)
	w := &SimulatedCluster{Scenario: s, Variant: variant, compiled: loaded, bound: o.Bound, exitHistories: map[string]*exitHistory{}, running: map[string]bool{}, ending: ending{options: o}}
	w.ending.at = cmp.Or(o.end, loaded.Until+extraTime(loaded, variant, o))
	w.stubs = stubs.New(&s.Given)
	clock := &engineClock{}
	w.API, w.state = o.server(clock, w)
	w.Engine = engine.New(engine.Config{
		Seed: o.Seed, Start: start, End: w.ending.at, Server: w.API,
		Call: w.call, Systems: w.stubs.ServeExternal, Local: w.local, Observe: w.observe,
		Schedule: o.schedule(loaded, variant), Kill: w.kill, Steal: w.steal, Exited: w.exited,
		Callee: w.stubs.Callee, RestartCallee: w.stubs.RestartCallee, SystemsAt: w.stubs.SystemsAt, StartArgs: w.startArgs,
		PureReads: w.pureReads, Exchanges: o.Exchanges, Latency: o.latency(loaded), Limits: o.Limits,
	})
	clock.engine = w.Engine
	w.API.Observe(w.Engine.Committed)
	LimitRequests(w.Engine, loaded.sim.fakes)
	for _, p := range loaded.paces {
		w.Engine.Pace(p.process, p.latency)
	}
	w.stubs.Start(w.Engine, w.API, w.state)
	for _, o := range slices.Concat(loaded.installed, loaded.Given.Objects) { // the scenario's object replaces an installed one of the same name
		if _, err := w.API.Load(o.Content); err != nil {
			return nil, fmt.Errorf("%s:%d:%d: the object cannot be loaded: %w", o.Pos.File, o.Pos.Line, o.Pos.Column, err)
		}
	}
	var err error
	host := fakekit.Host{Gate: w.gate(), API: w.API}
	if w.cluster, err = cluster.New(host, loaded.fakes, loaded.activeFakes, loaded.settings()); err != nil {
		return nil, fmt.Errorf("%s: %w", loaded.Metadata.Name, err)
	}
	w.stubs.SetNodes(w.cluster)
	w.podLimit = controllers.NewPodLimit(loaded.activeFakes)
	w.podLimit.Observe("the scenario", w.Engine.Trace().Given)
	w.monitor = loaded.spec.Monitor(variant, w)
	w.monitor.Controllers(w.controllers())
	w.timeline = newTimeline(w)
	w.called = newCalledSystems(loaded.Timeline)
	for _, c := range loaded.Controllers {
		w.startAfter(c.Name, 0)
	}
	w.monitor.Start()
	w.timeline.start()
	return w, nil
}

// Quiesced implements protocol.Engine.
func (w *SimulatedCluster) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	w.noteCalls(arrivals)
	w.stubs.CloseDisconnected()
	turn := w.Engine.Quiesced(now, w.excusePanics(now, arrivals))
	if w.refusal() != "" {
		return protocol.Turn{Done: true}
	}
	if turn.Done && w.proceed() {
		return w.Engine.Quiesced(now, nil)
	}
	return turn
}

// refusal returns why the simulation cannot go on, or "". Any verdict would be about the simulation.
func (w *SimulatedCluster) refusal() string {
	if w.ending.options.live { // no verdict is due, and the clients can scale down again
		return w.stubs.BrokenFake()
	}
	return cmp.Or(w.stubs.BrokenFake(), w.podLimit.Excess())
}

// Connect implements protocol.Caller.
func (w *SimulatedCluster) Connect(post protocol.Post) { w.stubs.Connect(post) }

// Foresee implements protocol.Foreseer.
func (w *SimulatedCluster) Foresee(idle func(process string) bool) (protocol.Action, bool) {
	return w.Engine.Foresee(func(process string) bool { return w.isController(process) && idle(process) }) // only controllers: a source tree's program may share its name with a fake component
}

// pureReads reports whether reads are free of side effects, which holds if none needs a conversion
// webhook.
func (w *SimulatedCluster) pureReads() bool {
	server, simulated := w.API.(*apiserver.Server)
	return simulated && !server.Converts()
}

// Discover implements protocol.Discoverer.
func (w *SimulatedCluster) Discover(a *protocol.Arrival) protocol.Action {
	r := w.API.Serve(&engine.Request{Process: a.Process, Method: a.Method, Path: a.Path, Header: a.Header})
	return protocol.Action{Kind: protocol.Respond, Status: r.Status, Header: r.Header, Body: r.Body}
}

// startAfter starts the process of a controller or a fake after the given delay.
func (w *SimulatedCluster) startAfter(process string, after time.Duration) {
	w.Engine.After(engine.Point{Process: process, Verb: engine.VerbStart}, after, func() engine.Outcome {
		if w.isController(process) {
			if !w.running[process] { // a restart may overtake the one that follows a crash
				w.Engine.StartProcess(process)
			}
			w.running[process] = true
		} else if err := w.cluster.Restart(process); err != nil {
			return engine.Outcome{Text: err.Error()}
		}
		return engine.Outcome{Text: engine.OutcomeOK}
	})
}

// stop kills the process of a controller or a fake.
func (w *SimulatedCluster) stop(process string) error {
	if !w.isController(process) {
		return w.cluster.Crash(process)
	}
	w.stopController(process)
	return nil
}

func (w *SimulatedCluster) stopController(process string) {
	delete(w.running, process)
	w.Engine.StopProcess(process)
}

// kill stops a process and restarts it after the given delay.
func (w *SimulatedCluster) kill(process string, restart time.Duration) error {
	if err := w.stop(process); err != nil {
		return err
	}
	w.startAfter(process, restart)
	return nil
}

func (w *SimulatedCluster) isController(process string) bool {
	return slices.ContainsFunc(w.Scenario.Controllers, func(c scenario.Controller) bool { return c.Name == process })
}

// healed returns the time at which the last timeline event or fault ended.
func (w *SimulatedCluster) healed() time.Duration { return max(w.timeline.last, w.Engine.Healed()) }

// Object implements expr.World.
func (w *SimulatedCluster) Object(kind, key string) map[string]any {
	o, err := w.state.Get(engine.ParseKey(kind, key))
	if err != nil {
		return nil
	}
	return o.Content()
}

// Objects implements expr.World.
func (w *SimulatedCluster) Objects(kind string) []map[string]any {
	list := w.state.List(kind, "")
	out := make([]map[string]any, 0, len(list))
	for _, o := range list {
		out = append(out, o.Content())
	}
	return out
}

// Count implements expr.World.
func (w *SimulatedCluster) Count(kind string) int { return w.state.Count(kind) }

func (w *SimulatedCluster) call(_, system, op string, args []string) ([]byte, error) {
	w.stubs.Use.Call(system)
	if start := w.compiled.sim.systems[system].Start; start != nil && w.started[system] == nil {
		if w.started == nil {
			w.started = map[string]func(string, []string) ([]byte, error){}
		}
		w.started[system] = start(w.API)
	}
	if call := w.started[system]; call != nil {
		return call(op, args)
	}
	return w.compiled.sim.call(w.API, system, op, args)
}

// local reports whether a call is answered from the client's cache, and so takes no virtual time.
func (w *SimulatedCluster) local(system, op string) bool {
	s, ok := w.compiled.sim.systems[system]
	return ok && s.IsRead(op)
}

// observe is called after every step.
func (w *SimulatedCluster) observe(step *engine.Step) {
	w.podLimit.Observe(step.Point.Process, step.Changes)
	if w.skipper != nil {
		w.skipper.Observe(step)
	}
	if w.ending.result != nil { // the restart probe is no part of the scenario
		return
	}
	w.monitor.Observe(step)
	w.timeline.observe(step)
}
