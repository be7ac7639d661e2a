package engine

import (
	"hash"
	"hash/fnv"
	"math/rand/v2"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// An Engine executes one run. It implements protocol.Engine for the controller processes, and Gate
// for the fake cluster components and the scenario's timeline.
type Engine struct {
	cfg      Config
	now      time.Duration
	rand     *rand.Rand
	agenda   []*item // pending decisions, sorted by item.before
	seq      uint64
	counters map[Point]*counter

	schedule map[string]*faultState
	patterns *patterns // nil if no fault has a pattern
	healed   time.Duration
	paused   map[string]time.Duration // the end of each process's network partition
	clocks   map[string]skew          // the processes whose clock is skewed
	replicas staleReplicas

	throttled     map[string]time.Duration // until when requests get 429, by Point.Name
	outage        outage
	systemOutages systemOutages
	latest        uint64 // the highest resourceVersion of any object written so far

	out     []protocol.Action
	waiting map[uint64]*waiter // pending requests and calls, by request ID
	feeds   []*feed            // open watches, in the order in which they were opened
	rules   []*Rule
	paces   map[string]time.Duration // extra watch latency, by process
	// requestLimits holds the client-side rate limits, by process.
	requestLimits map[string]*requestLimit

	trace  Trace
	notes  noteBudget
	hash   hash.Hash64 // the running hash of the steps
	hashed []byte      // the latest input of hash, whose memory each step reuses
	step   *Step       // the current step
	stop   Stop
	ended  bool

	// bytesWritten and bytesRead are compared with Limits.Bytes.
	bytesWritten, bytesRead int
	churn                   churn

	waypoints map[string]*Waypoint // caches decodeWaypoint
}

// A counter counts the decisions that share a Point.Name.
type counter struct {
	n        int   // how many decisions with this name were created so far
	second   int64 // the second that inSecond refers to
	inSecond int   // how many were executed, or dequeued, during that second
}

// A Stop describes why a run ended early.
type Stop struct {
	Cause string // one of the Stop constants, or empty
	Point Point  // the next decision, for StopHotLoop and StopBudget; over the Limits.Notes log limit, only Process is set
	Text  string // the panic's text, or which limit on log lines and queue operations was exceeded
	Bytes int    // Limits.Bytes, if the run has exceeded it
}

// The causes of an early end.
const (
	StopHotLoop = "hot-loop" // one request or queue key repeated too often
	StopBudget  = "budget"   // too many steps or bytes, or too many log lines and queue operations
	StopPanic   = "panic"    // a process panicked
)

// New returns the engine for one run.
func New(cfg Config) *Engine {
	cfg.setDefaults()
	e := &Engine{
		cfg:      cfg,
		rand:     rand.New(rand.NewPCG(cfg.Seed, 0x766d7265706c6179)),
		counters: make(map[Point]*counter, 64),
		waiting:  map[uint64]*waiter{},
		hash:     fnv.New64a(),
	}
	e.trace.Hash = e.hash.Sum64()
	e.trace.Steps = make([]Step, 0, 64)
	e.trace.Notes = make([]Note, 0, 64)
	if len(cfg.Schedule) > 0 || cfg.Inject != nil {
		e.schedule = make(map[string]*faultState, len(cfg.Schedule))
		e.throttled = map[string]time.Duration{}
		e.paused, e.clocks = map[string]time.Duration{}, map[string]skew{}
		e.replicas = staleReplicas{behind: map[string]replica{}, until: map[informer]time.Duration{}}
	}
	for _, f := range cfg.Schedule {
		e.schedule[f.Point] = &faultState{Fault: f}
		e.addPattern(e.schedule[f.Point])
	}
	return e
}

// Quiesced implements protocol.Engine.
func (e *Engine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	e.now = now
	e.out = e.out[:0]
	for i := range arrivals {
		e.admit(&arrivals[i])
	}
	e.grantDue()
	turn := protocol.Turn{Actions: e.out, Until: e.cfg.End}
	if len(e.agenda) > 0 {
		turn.Until = min(turn.Until, e.agenda[0].due)
	}
	if !e.ended {
		turn.Lookahead = min(e.cfg.Latency.Request, e.cfg.Latency.Call) // no reply comes sooner than this, since faults only add delay
	}
	turn.Done = len(e.out) == 0 && (e.ended || now >= e.cfg.End)
	if turn.Done {
		e.trace.End = now
	}
	return turn
}

// grantDue executes the decisions that are due until one produces an action for a process, such as
// a response. All goroutines of the processes must then block again before the next decision.
func (e *Engine) grantDue() {
	for len(e.out) == 0 && !e.ended {
		it := e.next(e.now)
		if it == nil {
			return
		}
		e.grant(it)
	}
}

// Advance runs the engine without any processes. It executes every decision that is due up to the
// given time, moving the clock from one to the next, and returns the names of the processes that
// would have started.
func (e *Engine) Advance(until time.Duration) (started []string) {
	for len(e.agenda) > 0 && e.agenda[0].due <= until && !e.ended {
		e.now = max(e.now, e.agenda[0].due)
		e.grant(e.next(e.now))
		for _, a := range e.out {
			if a.Kind == protocol.Start {
				started = append(started, a.Process)
			}
		}
		e.out = e.out[:0]
	}
	e.now = max(e.now, until)
	e.trace.End = e.now
	return started
}

// Finish ends the run at the given time. Pending decisions are not executed, even if they are due
// earlier.
func (e *Engine) Finish(at time.Duration) {
	e.now, e.ended = max(e.now, at), true
	e.trace.End = e.now
}

// grant executes one decision and records it as a step.
func (e *Engine) grant(it *item) {
	if e.deferIfCutOff(it) || e.deferIfDown(it) || !e.withinLimits(it) {
		return
	}
	step := Step{Point: it.point, Raised: it.raised, At: e.now, Changes: it.changes, Worker: it.worker}
	e.step = &step
	out, finished := e.attempt(it)
	e.step = nil
	if _, putOff := e.position(it); putOff || !finished {
		return
	}
	step.Outcome, step.Version = out.Text, out.Version
	e.hashed = step.appendHashed(e.hashed[:0])
	e.hash.Write(e.hashed)
	e.trace.Hash = e.hash.Sum64()
	e.trace.Steps = append(e.trace.Steps, step)
	if e.cfg.Observe != nil {
		e.cfg.Observe(&step)
	}
}

func (e *Engine) end(s Stop) {
	if !e.ended {
		e.ended, e.stop = true, s
	}
}

// Committed records a write at the server in the current step, or in Trace.Given if no step is in
// progress.
func (e *Engine) Committed(c Change) {
	e.patterns.observe(c.After)
	if c.After != nil {
		e.latest = max(e.latest, c.After.Version())
	}
	if e.step == nil {
		e.trace.Given = append(e.trace.Given, c)
		return
	}
	if c.After != nil {
		e.bytesWritten += sizeOf(c.After.Content())
	}
	e.churn.observe(c, e.now)
	e.step.Changes = append(e.step.Changes, c)
}

// Trace returns the trace of the run so far.
func (e *Engine) Trace() *Trace { return &e.trace }

// Stopped returns why the run ended early. Its Cause is empty if it did not.
func (e *Engine) Stopped() Stop { return e.stop }
