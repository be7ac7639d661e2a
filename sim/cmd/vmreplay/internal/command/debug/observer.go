package debug

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// A visit is a protocol.Visit with its position in the run.
type visit struct {
	protocol.Visit
	after int // the number of steps before it
	at    time.Duration
}

// An observer is an engine that records the visits of a run, and leaves all decisions to a world. It
// lets no child run ahead of the world, so that the number of steps before a visit is exact.
type observer struct {
	watched map[string]bool
	// adopts adds the first function named Reconcile to watched. A process that dies in its first
	// reconcile never reports that function in a normal run.
	adopts bool
	// pause, if set, is called with the index of each visit. The run stands still until it returns, for
	// any length of time.
	pause func(index int, v visit)
	// log, if set, receives the controllers' log lines.
	log func(at time.Duration, line *protocol.Arrival)

	world  *simulator.SimulatedCluster
	engine protocol.Engine // the world, as the agent runs it
	paused func() []string
	visits []visit
	dated  int // the number of visits whose time is set
	done   bool
	dying  bool // the last turn has killed a process, whose goroutines may still run
}

// Quiesced implements protocol.Engine.
func (o *observer) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	for ; o.dated < len(o.visits); o.dated++ {
		o.visits[o.dated].at = now
	}
	for i := range arrivals {
		if a := &arrivals[i]; o.log != nil && a.Kind == protocol.Note && a.Source == protocol.SourceLog {
			o.log(now, a)
		}
	}
	turn := o.engine.Quiesced(now, arrivals)
	turn.Lookahead, o.done = 0, turn.Done
	has := func(kind protocol.ActionKind) bool {
		return slices.ContainsFunc(turn.Actions, func(a protocol.Action) bool { return a.Kind == kind })
	}
	o.dying = has(protocol.Stop) && !has(protocol.Start)
	return turn
}

// Connect implements protocol.Caller.
func (o *observer) Connect(post protocol.Post) {
	if caller, ok := o.engine.(protocol.Caller); ok {
		caller.Connect(post)
	}
}

// Paused tells the coordinator which processes the world has paused.
func (o *observer) Paused() []string { return o.paused() }

// Discover implements protocol.Discoverer.
func (o *observer) Discover(a *protocol.Arrival) protocol.Action {
	v, ok := protocol.VisitOf(a)
	if !ok {
		return o.world.Discover(a)
	}
	if o.adopts && !v.Returns && isNamedReconcile(parsePosition(v.Place)) {
		o.watched[v.Place], o.adopts = true, false
	}
	if o.done || !v.Returns && !o.watched[v.Place] {
		return protocol.VisitAnswer(false)
	}
	if o.dying {
		return protocol.VisitAnswer(true)
	}
	seen := visit{Visit: v, after: len(o.world.Engine.Trace().Steps), at: o.world.Engine.Elapsed()}
	if o.visits = append(o.visits, seen); o.pause != nil {
		o.pause(len(o.visits)-1, seen)
	}
	return protocol.VisitAnswer(true)
}

// A scenarioTarget pauses at the very visit of the stop.
type scenarioTarget struct {
	replay *Replay
	at     visit
}

func (t *scenarioTarget) run(pause func(pid int), output io.Writer) (SessionEnd, error) {
	r := t.replay
	want := r.visits[r.Stop.visit]
	seen := &observer{watched: r.watched}
	seen.pause = func(index int, v visit) {
		if index == r.Stop.visit && v.Place == want.Place && v.after == want.after {
			t.at = v
			pause(v.PID)
		}
	}
	seen.log = func(at time.Duration, line *protocol.Arrival) {
		fmt.Fprintf(output, "%s %s logs %s: %s\n", timeline.Time(at), line.Process, line.Op, report.Printable(line.Text))
	}
	result := r.observe(seen)
	return SessionEnd{Finished: result.Status == run.Judged, Hash: result.Trace.Hash}, nil
}

func (t *scenarioTarget) setStop(conn net.Conn, _ func()) error {
	return setBreakpoint(conn, t.at)
}

// forever is a watchdog timeout that no session reaches.
const forever = 1000 * 24 * time.Hour

// observe runs the scenario with the build for the debugger. The further runs that its oracles need
// use the normal build.
func (r *Replay) observe(seen *observer) *run.Result {
	c := &r.normal.Cases[0]
	o := c.Options(r.options.Seed)
	var first sync.Once
	o.Exchanges = true
	o.Runner = func(newEngine func(time.Time) protocol.Engine, options bubble.Options) protocol.Report {
		observed := false
		first.Do(func() { observed = true })
		if !observed {
			return c.Isolated(newEngine, options)
		}
		if seen.pause != nil {
			options.Stuck = forever
		}
		return r.traced.Cases[0].Isolated(func(start time.Time) protocol.Engine {
			seen.engine = newEngine(start)
			if seen.world, seen.paused = simulator.ClusterOf(seen.engine); seen.world == nil {
				return seen.engine
			}
			return seen
		}, options)
	}
	return simulator.Run(r.options.T, c.Scenario, c.Variant, o)
}
