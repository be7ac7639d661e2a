package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A World is one simulated cluster with everything that happens in it. It is
// what a run's engine drives; it knows nothing of the bubble.
type World struct {
	Story   *Story
	Variant string
	API     API
	Engine  *engine.Engine

	state   State
	cluster *cluster.Cluster
	systems *systems
	monitor *check.Monitor
	script  *script
	bound   time.Duration // of a search; 0 otherwise
	ended   map[string]*endings
	post    lockstep.Post // nil without a bubble
	unsaid  []Advice      // what the scenario does not say of containers, and somebody asked
}

// wall is the engine's clock for the API server, which exists before the engine.
type wall struct{ engine *engine.Engine }

func (w *wall) Elapsed() time.Duration { return w.engine.Elapsed() }
func (w *wall) Wall() time.Time        { return w.engine.Wall() }

// NewWorld builds a world as the story gives it, at the instant start of the
// processes' clocks. An error is the story's: an object that the API server
// refuses, a stand-in that cannot be built.
func NewWorld(story *Story, variant string, start time.Time, o Options) (*World, error) {
	w := &World{Story: story, Variant: variant, bound: o.Bound, ended: map[string]*endings{}}
	clock := &wall{}
	w.API, w.state = o.server(clock, w)
	w.Engine = engine.New(engine.Config{
		Seed: o.Seed, Start: start, End: story.Until + horizon(story, variant, o), Server: w.API,
		Call: w.call, Systems: func(r *engine.Request) *engine.Response { return w.systems.serve(r) }, Local: w.local, Observe: w.observe,
		Schedule: o.schedule(story, variant), Kill: w.kill, Steal: w.steal, Exited: w.exited,
		PureReads: w.pureReads, Exchanges: o.Exchanges, Latency: o.latency(story), Limits: o.Limits,
	})
	clock.engine = w.Engine
	w.API.Observe(w.Engine.Committed)
	for _, p := range story.paces {
		w.Engine.Pace(p.process, p.think)
	}
	w.systems = newSystems(w)
	for _, o := range slices.Concat(story.installed, story.Given.Objects) { // of one name, the scenario's stays
		if _, err := w.API.Load(o.Content); err != nil {
			return nil, fmt.Errorf("%s:%d:%d: the object cannot be loaded: %w", o.Pos.File, o.Pos.Line, o.Pos.Column, err)
		}
	}
	var err error
	host := standin.Host{Gate: w.Engine, API: w.API}
	if w.cluster, err = cluster.New(host, story.standIns, story.playing, story.settings()); err != nil {
		return nil, fmt.Errorf("%s: %w", story.Metadata.Name, err)
	}
	w.monitor = story.spec.Monitor(variant, w)
	w.script = newScript(w)
	for _, c := range story.Controllers {
		w.startAfter(c.Name, 0)
	}
	w.monitor.Start()
	w.script.start()
	return w, nil
}

// Quiesced implements lockstep.Engine.
func (w *World) Quiesced(now time.Duration, arrivals []lockstep.Arrival) lockstep.Turn {
	return w.Engine.Quiesced(now, arrivals)
}

// Foresee implements lockstep.Foreseer.
func (w *World) Foresee(idle func(process string) bool) (lockstep.Action, bool) {
	return w.Engine.Foresee(func(process string) bool { return w.isController(process) && idle(process) }) // a tree may have a stand-in's namesake
}

// pureReads says that no read has to be converted by a webhook.
func (w *World) pureReads() bool {
	server, simulated := w.API.(*apiserver.Server)
	return simulated && !server.Converts()
}

// Discover implements lockstep.Discoverer.
func (w *World) Discover(a *lockstep.Arrival) lockstep.Action {
	r := w.API.Serve(&engine.Request{Process: a.Process, Method: a.Method, Path: a.Path, Header: a.Header})
	return lockstep.Action{Kind: lockstep.Respond, Status: r.Status, Header: r.Header, Body: r.Body}
}

// startAfter starts a process, of a controller or a stand-in, some time from now.
func (w *World) startAfter(process string, after time.Duration) {
	w.Engine.After(engine.Point{Process: process, Verb: engine.VerbStart}, after, func() engine.Outcome {
		if w.isController(process) {
			w.Engine.StartProcess(process)
		} else if err := w.cluster.Restart(process); err != nil {
			return engine.Outcome{Text: err.Error()}
		}
		return engine.Outcome{Text: engine.OutcomeOK}
	})
}

// stop ends a process, of a controller or a stand-in.
func (w *World) stop(process string) error {
	if !w.isController(process) {
		return w.cluster.Crash(process)
	}
	w.Engine.StopProcess(process)
	return nil
}

// kill ends a process, and starts it again after some time.
func (w *World) kill(process string, restart time.Duration) error {
	if err := w.stop(process); err != nil {
		return err
	}
	w.startAfter(process, restart)
	return nil
}

func (w *World) isController(process string) bool {
	return slices.ContainsFunc(w.Story.Controllers, func(c story.Controller) bool { return c.Name == process })
}

// healed is when the last thing happened that was done to the cluster.
func (w *World) healed() time.Duration { return max(w.script.last, w.Engine.Healed()) }

// Object implements expr.World.
func (w *World) Object(kind, key string) map[string]any {
	o, err := w.state.Get(engine.ParseKey(kind, key))
	if err != nil {
		return nil
	}
	return o.Content()
}

// Objects implements expr.World.
func (w *World) Objects(kind string) []map[string]any {
	list := w.state.List(kind, "")
	out := make([]map[string]any, 0, len(list))
	for _, o := range list {
		out = append(out, o.Content())
	}
	return out
}

func (w *World) call(_, system, op string, args []string) ([]byte, error) {
	return w.Story.sim.call(w.API, system, op, args)
}

// local says that a call takes no time.
func (w *World) local(system, op string) bool {
	s, ok := w.Story.sim.systems[system]
	return ok && s.IsRead(op)
}

// observe is called after every step.
func (w *World) observe(step *engine.Step) {
	w.monitor.Observe(step)
	w.script.observe(step)
}
