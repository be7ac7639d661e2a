package execute

import (
	"encoding/json"
	"fmt"
	"hash"
	"hash/fnv"
	"math"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/recorder"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// checkInterval is the most virtual time that passes without a message from the test binary. The watchdog would take
	// a long silence for a hang.
	checkInterval = 10 * time.Second
	// maxSilence is how long a suite without a -timeout may go on without starting or ending a test.
	maxSilence = 3 * time.Hour
)

// A driver is the protocol.Engine of a suite. It passes each message to the engine of its environment.
type driver struct {
	*suite.Invocation
	cmd      *exec.Cmd
	confined confinement
	progress progress
	recorder *recorder.RunRecorder // nil unless the case has a FaultPlan
	probe    *probeLink            // nil unless that plan has a probe
	work     workMeter
	sockets  listenerWatch
	// outer answers what belongs to no environment: events, and requests that leave the simulation or find no server.
	outer        *engine.Engine
	environments []*environment.SimulatedEnvironment // in the order of their starts
	created      int
	runner       *runner // nil unless the binary is one of several processes
	// roles gains an entry for each program of an environment's fakes.
	roles map[string]coordinator.Role
	// releases maps the name of each such program to its emulation.Release.
	releases sync.Map
	post     protocol.Post
	hash     hash.Hash64
	// clockAhead is the sum of wire.TestProgress.ClockAhead.
	clockAhead time.Duration
	// lastChange is when a test has last started or ended.
	lastChange time.Duration
	hasTimeout bool
	// silenceLimit is maxSilence, or more if the tests of a FaultPlan may take longer.
	silenceLimit time.Duration
	done         bool
	actions      []protocol.Action
	journal      journal
	// earlyResult is nil unless the run goes on for the suite's clean-up. journalEnd is the size of the journal at that result.
	earlyResult *suite.SuiteResult
	journalEnd  int64
}

func newDriver(c *suite.Invocation, roles map[string]coordinator.Role, entries journal) *driver {
	d := &driver{Invocation: c, roles: roles, hash: fnv.New64a(), progress: progress{awaited: slices.Clone(c.Control)}}
	d.progress.typeChecks = typeChecksOf(c)
	d.journal = entries
	d.journalEnd = math.MaxInt64
	timeout, _ := time.ParseDuration(c.Args.Value("test.timeout")) // the binary reports a bad value
	d.hasTimeout = timeout > 0
	d.silenceLimit = maxSilence
	if c.Plan != nil {
		d.silenceLimit = max(maxSilence, c.Plan.Timeout+checkInterval)
		d.recorder = recorder.New(c.Plan, c.Module)
		d.work.limit = c.Plan.MaxWork
	}
	d.probe = linkProbe(d)
	config := engine.Config{Call: d.handle, Local: func(_, _ string) bool { return true }}
	d.runner = runnerOf(c.Args)
	if d.runner != nil {
		config.Systems = d.runner.serve
	}
	d.outer = environment.NewEngine(config)
	d.outer.After(engine.Point{Process: wire.Process, Verb: engine.VerbStart}, 0, func() engine.Outcome {
		d.outer.StartProcess(wire.Process)
		return engine.Outcome{}
	})
	return d
}

// Connect implements protocol.Caller.
func (d *driver) Connect(post protocol.Post) { d.post = post }

// Quiesced implements protocol.Engine.
func (d *driver) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	d.progress.Elapsed, d.actions = now, d.actions[:0]
	var rest []protocol.Arrival
	for _, a := range arrivals {
		isRouted := d.route(&a, now)
		if !isRouted {
			rest = append(rest, a)
		}
	}
	if !d.hasTimeout && now-d.lastChange > d.silenceLimit {
		d.fail(fmt.Sprintf("no test has started or ended for %v of virtual time, which suggests a deadlock: pass -timeout to see where the tests wait, or to allow more", d.silenceLimit))
	}
	d.checkBounds(arrivals)
	if d.hasEnough() && !d.isCleaningUp() {
		d.endEarly()
	}
	if d.done {
		return protocol.Turn{Done: true}
	}
	turn := d.outer.Quiesced(now, rest)
	environment.DiscardTrace(d.outer)
	d.actions = append(d.actions, turn.Actions...)
	for _, e := range d.environments {
		actions, until := e.Advance(now)
		d.actions, turn.Until = append(d.actions, actions...), min(turn.Until, until)
	}
	turn.Actions, turn.Until = d.actions, min(turn.Until, now+checkInterval)
	return turn
}

// UpcomingEvents lets the agent send several watch events at once. It is called after a turn whose only action is such
// an event, so the outer engine has nothing due.
func (d *driver) UpcomingEvents() []protocol.Action {
	if len(d.environments) != 1 {
		return nil
	}
	return d.environments[0].UpcomingEvents()
}

// route passes a message to its environment. It returns false if the message is for the outer engine.
func (d *driver) route(a *protocol.Arrival, now time.Duration) bool {
	switch a.Kind {
	case protocol.Request:
		if a.System != "" {
			return false
		}
		for _, e := range d.environments {
			isAdmitted := e.Admit(*a, now)
			if isAdmitted {
				return true
			}
		}
		a.System = "a stopped API server"
		return false
	case protocol.Cancel:
		for _, e := range d.environments {
			isCanceled := e.Cancel(a.ID)
			if isCanceled {
				return true
			}
		}
		return false
	case protocol.Note:
		d.note(a, now)
	case protocol.Exit, protocol.Panic:
		d.done = true
		if a.Process != wire.Process {
			d.fail(fmt.Sprintf("the fake %s has ended: %s", a.Process, a.Text))
		}
	}
	return a.Kind != protocol.Call
}

// note takes a missing capability, a recovered panic, the error of a reconcile, a read from a cache, or an operation of a work queue.
func (d *driver) note(a *protocol.Arrival, now time.Duration) {
	switch {
	case a.Process != wire.Process, d.isCleaningUp():
	case a.Source == capability.NoteSource:
		d.progress.Missing = d.progress.Missing.With(capability.Capability(a.Text))
	case a.Source == protocol.SourceRecovered && d.NoCluster: // unit tests provoke panics on purpose
	case a.Source == protocol.SourceRecovered:
		d.progress.recovered(a.Text, a.Callers, d.Module)
		d.probe.recovered(a, now)
		if !onTestGoroutine(a.Callers) && d.Plan != nil && d.Plan.KeepsPanics {
			d.trace(a)
		}
	case a.Source == wire.SourceError:
		d.recorder.ReconcileFailed(suite.ReconcileError{Worker: a.Worker, Text: a.Text, At: now})
	case a.Source == wire.SourceCache:
		d.recorder.Read(a.Op, a.Text, a.Worker, now)
		d.trace(a) // for the order of the read among the steps of its instant
	default:
		d.probe.queued(a, now)
		d.trace(a)
	}
}

// trace adds a note to every kept trace, because a queue or a cache does not say which cluster it works for.
func (d *driver) trace(a *protocol.Arrival) {
	if d.KeepsTrace() {
		a.Process = wire.ActorController
		for _, e := range d.environments {
			e.Note(*a)
		}
	}
}

func (d *driver) fail(detail string) { d.done, d.progress.Detail = true, detail }

// handle executes a call, whose argument is a wire.GuestEvent.
func (d *driver) handle(_, _, _ string, args []string) ([]byte, error) {
	var e wire.GuestEvent
	if err := json.Unmarshal([]byte(args[0]), &e); err != nil {
		return nil, err
	}
	if d.isCleaningUp() {
		return nil, d.handleInCleanUp(&e)
	}
	if d.recorder != nil && len(e.Blocks) > 0 {
		d.recorder.CountBlocks(e.Blocks)
	}
	d.sockets.observe(e.Sockets, &d.progress)
	switch {
	case e.Progress != nil:
		d.clockAhead += e.Progress.ClockAhead
		d.progress.observe(*e.Progress)
		d.hash.Write([]byte(e.Progress.State))
		if d.NoCluster { // no trace tells such runs apart
			fmt.Fprint(d.hash, e.Progress.Name, d.outer.Elapsed())
		}
		d.lastChange = d.outer.Elapsed()
		d.work.beforeTest = d.work.total
		if d.recorder != nil {
			d.recorder.Observe(*e.Progress, d.lastChange)
		}
	case e.Failure != nil:
		d.recorder.Fail(e.Test, e.Failure, d.outer.Elapsed())
	case e.Stop != nil:
		return d.probe.answer(*e.Stop)
	case e.Order != nil:
		d.recorder.BeginSpecs(e.Test, e.Order)
	case e.Server != nil:
		return nil, d.changeServer(e.Server)
	case e.Await != "":
		d.progress.noteGinkgo()
		return nil, d.runner.await(e.Await)
	case e.RefusedProgram != "":
		d.progress.RefusesProgram = true
		d.fail(isolation.DescribeRefusal(e.RefusedProgram, d.confined.refusal.Error()))
	case e.Remark != nil:
		d.progress.remark(*e.Remark)
		if e.Remark.Kind == wire.SharedSetUp && d.runner != nil {
			d.runner.leaveAllToFirst()
		}
		if e.Remark.Kind == wire.ExistingCluster && d.Plan != nil && d.Plan.Confined {
			d.fail("the suite asks for an existing cluster")
		}
	case e.Loop != nil:
		d.progress.loop(*e.Loop)
	case e.End != nil && d.progress.end == nil:
		d.progress.end = e.End
	}
	return nil, nil
}

func (d *driver) result() *suite.SuiteResult {
	for _, e := range d.environments {
		fmt.Fprint(d.hash, e.Hash())
	}
	if d.created == 0 {
		d.recordKubernetes(kubernetesFor(d.Invocation, &wire.Server{}))
	}
	r := d.progress.result()
	r.Hash = d.hash.Sum64()
	r.Work = d.work.total
	if d.recorder != nil {
		d.recorder.AddTo(r)
	}
	d.probe.addTo(r)
	return r
}
