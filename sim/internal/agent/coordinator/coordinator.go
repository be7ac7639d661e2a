package coordinator

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
)

// A coordinator keeps the virtual clocks of a run synchronized. The run has several
// testing/synctest bubbles, each with its own clock: one for each child process, and one for local
// programs.
//
// A bubble that waits for the engine's reply (a Turn) is frozen, and has reported when its next
// timer fires. So the coordinator knows how far one bubble may advance alone: until the engine or
// another bubble acts. The other bubbles stay frozen, at no cost, until one of their timers or an
// action for them is due. Then they jump to that time in one step.
type coordinator struct {
	*Ensemble
	options bubble.Options
	engine  protocol.Engine
	now     time.Duration
	turn    protocol.Turn    // the engine's latest reply: its actions and when to call it again
	peers   []*peer          // all synctest bubbles (child or local) started so far
	peerOf  map[string]*peer // the synctest bubble that hosts each running process
	report  protocol.Report

	// State that the watchdog reads.
	goroutine string
	turns     atomic.Uint64
	deciding  atomic.Bool
	// awaited is the peer that the run is sending to or receiving from. It is nil while a child starts, which has its own limit.
	awaited atomic.Pointer[peer]
	hung    chan string
}

// runWithWatchdog executes the run. The watchdog ends it if a child is silent for too long or the
// engine does not return.
func (c *coordinator) runWithWatchdog(newEngine func(time.Time) protocol.Engine) (_ protocol.Report, engineEnded bool) {
	ended := make(chan protocol.Report, 1)
	go func() {
		c.goroutine = goroutine.Current()
		ended <- c.run(newEngine)
	}()
	defer watchdog.Watch(c)()
	select {
	case text := <-c.hung: // the engine is stuck, so it is safe to access c.peers
		for _, s := range c.peers {
			if !s.closed {
				s.kill()
			}
		}
		return protocol.Report{Hung: text}, false
	case report := <-ended:
		return report, true
	case <-c.options.Abort:
		return c.awaitAbort(ended)
	}
}

func (c *coordinator) Progress() uint64 { return c.turns.Load() }

// CPUUsed returns the CPU time of the process that the run is waiting for: the engine's or a
// child's.
func (c *coordinator) CPUUsed() time.Duration {
	if s := c.awaited.Load(); s != nil && s.child != nil && !c.deciding.Load() {
		return watchdog.CPUTimeOf(s.child.process.Pid)
	}
	return watchdog.CPUTime()
}

// Programs returns the work of the programs that the awaited child has started.
func (c *coordinator) Programs() watchdog.ProgramUse {
	if s := c.awaited.Load(); s != nil && s.child != nil && !c.deciding.Load() {
		return watchdog.ProgramsOf(s.child.process.Pid)
	}
	return watchdog.ProgramUse{}
}

// Limit returns the watchdog's timeout. It is longer while waiting for a synctest bubble than for
// the engine, because a bubble has its own watchdog, which gives a better diagnosis.
func (c *coordinator) Limit() time.Duration {
	if c.deciding.Load() {
		return c.options.StuckTimeout()
	}
	return c.options.StuckTimeout() + watchdogGrace
}

func (c *coordinator) Stuck(limit time.Duration, _ string) {
	if c.deciding.Load() {
		watchdog.ReportHang(c.hung, limit, watchdog.EngineHangs+"\n"+goroutine.StackOf(c.goroutine))
		return
	}
	if s := c.awaited.Load(); s != nil && s.child != nil {
		s.child.interrupt()
	}
}

func (c *coordinator) run(newEngine func(time.Time) protocol.Engine) protocol.Report {
	loopErr := c.loop(newEngine)
	for _, s := range c.peers {
		// A peer that awaits a reply is still executing an early action that the run never reached.
		if !s.closed && (s.awaitingReply || s.child != nil && c.options.IsAborted()) {
			s.kill()
		}
	}
	c.turn.Done = true
	err := c.exchangeAll(c.peers, func(*peer) *ipc.Frame { return &ipc.Frame{Turn: &protocol.Turn{Done: true}} })
	if err = cmp.Or(loopErr, err); err != nil {
		c.report.Hung = err.Error()
	}
	if c.options.IsAborted() {
		return protocol.Report{Hung: errAborted.Error(), Aborted: true}
	}
	if c.anyLeaked() {
		c.report.Branches = nil
	}
	return c.report
}

// loop steps the run until the engine is done. It converts a panic of the engine into an error.
func (c *coordinator) loop(newEngine func(time.Time) protocol.Engine) (err error) {
	defer func() {
		if v := recover(); v != nil {
			c.deciding.Store(false)
			err = fmt.Errorf("the run ended with a panic: %v\n%s", v, debug.Stack())
		}
	}()
	c.engine = newEngine(protocol.Epoch)
	if caller, ok := c.engine.(protocol.Caller); ok {
		caller.Connect(c.post)
	}
	for !c.turn.Done && err == nil && !c.options.IsAborted() {
		err = c.step()
	}
	return err
}

// step advances the clocks of the synctest bubbles that have timers due. If there are none, it
// calls the engine.
func (c *coordinator) step() error {
	at := c.now
	if len(c.turn.Actions) == 0 { // after actions, the engine must see their effects before time advances
		at = max(at, c.next(nil))
	}
	var behind []*peer
	for _, s := range c.peers {
		if s.behind(at) {
			behind = append(behind, s)
		}
	}
	if len(behind) > 0 {
		return c.exchangeAll(behind, func(s *peer) *ipc.Frame { return &ipc.Frame{Turn: c.advanceTurn(s, behind, at)} })
	}
	c.now = at
	c.decide()
	if c.turn.Done {
		return nil
	}
	if err := c.applyPauses(); err != nil {
		return err
	}
	return c.act()
}

// next returns the earliest time at which the engine or a peer has work due, ignoring the peer
// besides.
func (c *coordinator) next(besides *peer) time.Duration {
	next := c.turn.Until
	for _, s := range c.peers {
		if s != besides {
			next = min(next, s.due())
		}
	}
	return next
}

// advanceTurn returns the Turn that lets peer s advance its virtual clock. If s is the only
// advancing peer, it may run until the engine or another peer acts. Otherwise all of them advance
// to the time at.
func (c *coordinator) advanceTurn(s *peer, advancing []*peer, at time.Duration) *protocol.Turn {
	t := &protocol.Turn{Until: at, Lookahead: c.turn.Lookahead}
	if len(advancing) == 1 {
		t.Until = c.next(s)
	}
	s.until = t.Until
	return t
}

// decide calls the engine with the peers' requests, log lines and other messages up to now, in the
// order that they would have if all programs ran in one process.
func (c *coordinator) decide() {
	var arrivals []protocol.Arrival
	for _, s := range c.peers {
		if len(s.pending) > 0 && s.pending[0].Now <= c.now {
			arrivals = append(slices.Clip(arrivals), s.pending[0].Arrivals...)
			s.pending = s.pending[1:]
		}
	}
	slices.SortStableFunc(arrivals, func(a, b protocol.Arrival) int {
		return cmp.Or(cmp.Compare(protocol.Rank[a.Kind], protocol.Rank[b.Kind]), strings.Compare(a.Process, b.Process))
	})
	c.callEngine(arrivals)
}

func (c *coordinator) callEngine(arrivals []protocol.Arrival) {
	c.deciding.Store(true)
	c.turn = c.engine.Quiesced(c.now, arrivals)
	c.deciding.Store(false)
	c.turns.Add(1)
	c.turn.Until = max(c.turn.Until, c.now) // a time in the past means now
}
