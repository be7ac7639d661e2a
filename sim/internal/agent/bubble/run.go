package bubble

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/filewatch"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/network"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/rsakey"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
)

// Options configure a run.
type Options struct {
	// T is passed to synctest.Test. A run never fails it.
	T *testing.T
	// Programs are the processes that the engine can start, by name.
	Programs map[string]agent.Program
	// Seed seeds all randomness. Without the patched runtime it seeds only the global source of
	// math/rand, and only if the program sets GODEBUG randseednop=0.
	Seed uint64
	// Chances are extra seeds that each change one kind of randomness, such as map order, for the
	// same Seed.
	Chances protocol.Chances
	// Stuck is how long a run may make no progress before the watchdog ends it; 0 means 5 s.
	Stuck time.Duration
	// Callers records the source locations of requests, calls, queue operations and log lines, and
	// the functions that an instrumented program runs. Recording takes longer than the request
	// itself.
	Callers bool
	// MayStay names functions whose goroutines may outlive their process. They are still reported
	// as leaks, but a child with no other leaks is reused.
	MayStay []string
	// StreamedLists leaves client-go's WatchListClient feature at its default in child processes,
	// which is on since client-go 0.35. Otherwise the feature is off.
	StreamedLists bool
	// KubeControllers names the Programs that are controllers of kube-controller-manager, and that
	// get their jitter from Jitter. Runs of an Ensemble in which no other program is local do not
	// exclude each other.
	KubeControllers []string
	// Abort, when it is closed, abandons the run of an Ensemble and kills its child processes. It may be nil.
	Abort <-chan struct{}

	// KubeOnly is true if the programs of this bubble are all in KubeControllers. Only the coordinator sets it.
	KubeOnly bool
	// joinAt is the virtual time at which these programs join a run that spans several processes.
	joinAt time.Duration
	// engineIsRemote is true if the engine is reached through a coordinator. The local watchdog
	// then ignores time spent waiting for the engine.
	engineIsRemote bool
}

// StuckTimeout returns Stuck, or its default.
func (o Options) StuckTimeout() time.Duration {
	if o.Stuck == 0 {
		return watchdog.StuckAfter
	}
	return o.Stuck
}

// teardown is how much virtual time processes get to return after they are stopped. client-go's
// delaying queue checks for shutdown at least every 10 s.
const teardown = 11 * time.Second

// run is the state of one run inside one synctest bubble.
type run struct {
	label     string
	options   Options
	engine    protocol.Engine
	inbox     *inbox
	procs     sync.Mutex
	processes map[string]*process // the running processes; guarded by procs
	started   []*process          // every process that was started, including restarts
	exchanges map[uint64]*exchange
	last      uint64 // ID of the newest request or call
	unsent    unsentRequests
	mail      network.Mail
	handlers  network.Handlers
	fakes     fakeCalls
	timer     *time.Timer
	jitter    *jitterSource // nil if the programs use the global source
	keys      rsakey.KeyPool

	never       chan struct{} // created outside the bubble, so blocking on it stops virtual time
	hung        chan string   // the watchdog's diagnosis
	ended       chan any      // receives the bubble's panic, or nil, when the report can be made
	bubble      atomic.Uint64 // the Go runtime's ID of this run's synctest bubble
	turns       atomic.Uint64 // progress counter for the watchdog
	deciding    sync.Mutex    // held during Engine.Quiesced
	discovering sync.Mutex    // held during Discoverer.Discover
	abandoned   bool          // the watchdog gave up on the run; guarded by deciding
	leaks       []string
	blocks      []uint64
	failed      error
}

var runs atomic.Uint64

// inBubble calls f in a new bubble. ServeSuite replaces it, because it starts before any test.
var inBubble = func(t *testing.T, f func()) { synctest.Test(t, func(*testing.T) { f() }) }

// Run runs the programs in a bubble until the engine is done. newEngine receives the virtual time
// at which the run starts. Run may be called concurrently.
func Run(newEngine func(start time.Time) protocol.Engine, o Options) protocol.Report {
	r := &run{
		label:     strconv.FormatUint(runs.Add(1), 10),
		options:   o,
		processes: map[string]*process{},
		exchanges: map[uint64]*exchange{},
		never:     make(chan struct{}),
		hung:      make(chan string, 1),
		ended:     make(chan any, 1),
	}
	r.engine = newEngine(protocol.Epoch)
	if caller, ok := r.engine.(protocol.Caller); ok {
		caller.Connect(r.post)
	}
	defer watchdog.Watch(r)()
	go func() {
		defer func() { r.ended <- recover() }()
		inBubble(o.T, r.root)
	}()
	select {
	case text := <-r.hung:
		return protocol.Report{Hung: text}
	case p := <-r.ended:
		return r.report(p)
	}
}

func (r *run) report(recovered any) protocol.Report {
	rep := protocol.Report{Leaks: r.leaks, Blocks: r.blocks, CacheReads: tracing.TakeCacheReads(), Reads: tracing.TakeReads(r.options.Callers)}
	switch {
	case r.failed != nil:
		rep.Hung = r.failed.Error()
	case recovered == nil:
	case isDeadlock(recovered):
		// The run loop returned while other goroutines were still blocked.
		rep.Leaks = append(rep.Leaks, goroutine.Leaked(r.label, r.bubble.Load())...)
	default:
		rep.Hung = fmt.Sprintf("the run ended with a panic: %v", recovered)
	}
	return rep
}

// isDeadlock reports whether recovered is synctest's panic for a bubble whose goroutines are all
// blocked forever.
func isDeadlock(recovered any) bool {
	err, ok := recovered.(error)
	return ok && len(err.Error()) > 9 && err.Error()[:9] == "deadlock:"
}

// root is the main function of the run's synctest bubble. It sets up the run and executes its loop.
func (r *run) root() {
	bubble := goroutine.CurrentBubble()
	r.bubble.Store(bubble)
	if r.options.KubeOnly {
		r.jitter = newJitterSource(r.options.Seed)
	} else {
		self.Seed(r.options.Seed, r.options.Chances)
	}
	r.inbox = newInbox()
	if r.options.Callers {
		tracing.StartCallTrace(bubble)
		defer tracing.StartCallTrace(0)
	}
	bubbles.Store(bubble, r)
	defer bubbles.Delete(bubble)
	r.timer = time.NewTimer(0)
	<-r.timer.C
	// client-go took package-level timestamps when the process started, and the run must start
	// after them.
	time.Sleep(time.Until(protocol.Epoch.Add(r.options.joinAt)))
	tracing.TakeBlocks() // discards those of the previous run's teardown
	r.loop()
	r.blocks = tracing.TakeBlocks()
	if endsWithItsRun() && !r.isAbandoned() {
		r.ended <- nil
		<-r.never // the bubble stands still until the process exits
	}
	for _, p := range r.started {
		r.stop(p.name)
	}
	r.inbox.close()
	if r.isAbandoned() {
		// Block forever, so that the goroutines of an abandoned bubble neither run through their
		// timers nor report to a test that has ended.
		<-r.never
	}
	time.Sleep(teardown)
	synctest.Wait()
	r.turns.Add(1)
	for _, p := range r.started {
		select {
		case <-p.done:
		default:
			r.leaks = append(r.leaks, fmt.Sprintf("process %s did not return within %v after it was stopped", p.name, teardown))
		}
	}
}

// loop alternates between waiting until all goroutines are blocked and carrying out the engine's
// actions.
func (r *run) loop() {
	arrivals := make([]protocol.Arrival, 0, 16)
	for {
		filewatch.WaitQuiescent()
		r.turns.Add(1)
		arrivals = arrivals[:0]
		for _, p := range r.inbox.take() {
			arrivals = append(arrivals, r.number(p))
		}
		if r.options.Callers {
			if functions := tracing.TakeCallTrace(); len(functions) > 0 {
				arrivals = append(arrivals, protocol.Arrival{Kind: protocol.Note, Process: r.soleProcess(), Source: protocol.SourceCode, Callers: functions})
			}
		}
		turn, ok := r.decide(arrivals)
		if !ok || turn.Done {
			return
		}
		if turn.Resume {
			postponeTimers(protocol.Epoch.Add(turn.At + 1))
		}
		if r.failed = r.advanceTo(turn.At); r.failed != nil {
			return
		}
		for i := range turn.Actions {
			if err := r.do(&turn.Actions[i]); err != nil {
				r.failed = err
				return
			}
		}
		if len(turn.Actions) == 0 {
			r.sleepAtPace(turn.Until)
		}
	}
}

// soleProcess returns the process's name if exactly one was started, and otherwise "".
func (r *run) soleProcess() string {
	if len(r.started) != 1 {
		return ""
	}
	return r.started[0].name
}

// decide calls the engine, unless the watchdog has abandoned the run.
func (r *run) decide(arrivals []protocol.Arrival) (protocol.Turn, bool) {
	r.deciding.Lock()
	defer r.deciding.Unlock()
	if r.abandoned {
		return protocol.Turn{}, false
	}
	defer r.turns.Add(1)
	return r.engine.Quiesced(time.Since(protocol.Epoch), arrivals), true
}

// advanceTo advances virtual time to at. It returns an error if a program sends a message before
// then.
func (r *run) advanceTo(at time.Duration) error {
	if at <= time.Since(protocol.Epoch) {
		return nil
	}
	r.sleep(at)
	filewatch.WaitQuiescent()
	if now := time.Since(protocol.Epoch); now != at {
		return fmt.Errorf("lockstep: expected no activity in a bubble before %v, found some at %v", at, now)
	}
	return nil
}

func (r *run) isAbandoned() bool {
	r.deciding.Lock()
	defer r.deciding.Unlock()
	return r.abandoned
}

// number assigns the next ID to a new request or call. It is called in sorted order.
func (r *run) number(p inboxEntry) protocol.Arrival {
	if p.exchange == nil {
		return p.Arrival
	}
	if p.Kind == protocol.Cancel {
		delete(r.exchanges, p.ID)
		return p.Arrival
	}
	r.last++
	p.exchange.id, p.ID = r.last, r.last
	r.exchanges[p.ID] = p.exchange
	if p.Kind == protocol.Request {
		r.unsent.add(p.exchange)
	}
	return p.Arrival
}

// sleep advances virtual time to until, or to the next message from a program if that is earlier.
func (r *run) sleep(until time.Duration) {
	d := until - time.Since(protocol.Epoch)
	if d <= 0 {
		return
	}
	for ; d > 0; d -= heartbeatInterval {
		r.timer.Reset(min(d, heartbeatInterval))
		select {
		case <-r.timer.C:
			r.turns.Add(1)
			if e, ok := r.engine.(heartbeater); ok && d > heartbeatInterval {
				e.heartbeat()
			}
		case <-r.inbox.wake:
			r.timer.Stop()
			return
		}
	}
}

// A heartbeater is an engine that is notified at intervals during a long sleep.
type heartbeater interface{ heartbeat() }

// heartbeatInterval is the most virtual time that passes without progress being reported to the
// watchdog. A process's tickers can make a very long sleep take real seconds.
const heartbeatInterval = time.Hour

// do carries out one action. An error indicates a bug in the engine.
func (r *run) do(a *protocol.Action) error {
	r.unsent.sendDue()
	switch a.Kind {
	case protocol.Start:
		return r.startProcess(a.Process, a.Program, a.Args)
	case protocol.Stop:
		r.stop(a.Process)
		return nil
	}
	x, ok := r.exchanges[a.ID]
	if !ok {
		return fmt.Errorf("lockstep: %s of exchange %d, which is not open", a.Kind, a.ID)
	}
	switch a.Kind {
	case protocol.Respond, protocol.Fail:
		delete(r.exchanges, a.ID)
		x.reply <- *a
	case protocol.Open:
		x.reply <- *a
	case protocol.Send:
		x.body.send(a.Body, nil)
	case protocol.End:
		delete(r.exchanges, a.ID)
		end := io.EOF
		if a.Error != "" {
			end = errors.New(a.Error)
		}
		x.body.send(nil, end)
	default:
		return fmt.Errorf("lockstep: unknown action %q", a.Kind)
	}
	return nil
}

// IsAborted reports whether Abort has been closed.
func (o *Options) IsAborted() bool {
	select {
	case <-o.Abort:
		return true
	default:
		return false
	}
}
