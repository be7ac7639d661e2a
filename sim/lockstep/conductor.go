package lockstep

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// A conductor keeps the bubbles of one run in step.
//
// A bubble that waits for an answer stands still, and has said with its question when its
// first timer fires. So it is known how long a bubble may go on by itself: until the engine or
// another bubble does something. All others stand, and cost nothing, until a timer of theirs
// or something for them is due. Then they go there in one step.
type conductor struct {
	*Ensemble
	options Options
	engine  Engine
	now     time.Duration
	turn    Turn             // the engine's last answer
	seats   []*seat          // of all bubbles so far
	homes   map[string]*seat // of the processes that are up
	report  Report

	// What the watchdog looks at.
	goroutine string
	turns     atomic.Uint64
	deciding  atomic.Bool
	asked     atomic.Pointer[seat]
	hung      chan string
}

// watched makes the run with a watchdog, which ends it if a child is silent for too long or
// the engine does not return.
func (c *conductor) watched(newEngine func(time.Time) Engine) (_ Report, engineEnded bool) {
	ended := make(chan Report, 1)
	go func() {
		c.goroutine = currentGoroutine()
		ended <- c.run(newEngine)
	}()
	defer watch(c)()
	select {
	case text := <-c.hung: // the engine will not touch the seats any more
		for _, s := range c.seats {
			if !s.gone {
				s.kill()
			}
		}
		return Report{Hung: text}, false
	case report := <-ended:
		return report, true
	}
}

func (c *conductor) progress() uint64 { return c.turns.Load() }

// worked is that of the engine's process or of the bubble's, whoever's turn it is.
func (c *conductor) worked() time.Duration {
	if s := c.asked.Load(); s != nil && s.child != nil && !c.deciding.Load() {
		return processorTimeOf(s.child.cmd.Process.Pid)
	}
	return processorTime()
}

// limit is longer for the bubbles than for the engine: they have a watchdog of their own,
// whose diagnosis is better.
func (c *conductor) limit() time.Duration {
	if c.deciding.Load() {
		return c.options.patience()
	}
	return c.options.patience() + graceWait
}

func (c *conductor) stuck(limit time.Duration) {
	if c.deciding.Load() {
		diagnosed(c.hung, limit, engineHangs+"\n"+stackOf(c.goroutine))
		return
	}
	if s := c.asked.Load(); s != nil && s.child != nil {
		s.child.interrupt()
	}
}

func (c *conductor) run(newEngine func(time.Time) Engine) Report {
	why := c.play(newEngine)
	for _, s := range c.seats {
		if s.unheard && !s.gone { // it is at something that the run did not come to
			s.kill()
		}
	}
	c.turn.Done = true
	err := c.all(c.seats, func(*seat) *frame { return &frame{Turn: &Turn{Done: true}} })
	if err = cmp.Or(why, err); err != nil {
		c.report.Hung = err.Error()
	}
	if c.leftAny() {
		c.report.Branches = nil
	}
	return c.report
}

// play makes the run until the engine is done, and takes a panic of the engine for its result.
func (c *conductor) play(newEngine func(time.Time) Engine) (err error) {
	defer func() {
		if v := recover(); v != nil {
			c.deciding.Store(false)
			err = fmt.Errorf("the run ended with a panic: %v\n%s", v, debug.Stack())
		}
	}()
	c.engine = newEngine(start)
	if caller, ok := c.engine.(Caller); ok {
		caller.Connect(c.post)
	}
	for !c.turn.Done && err == nil {
		err = c.step()
	}
	return err
}

// step lets the bubbles that are behind go on, or, where none is, asks the engine.
func (c *conductor) step() error {
	at := c.now
	if len(c.turn.Actions) == 0 { // else the engine is to see at once what came of them
		at = max(at, c.next(nil))
	}
	var behind []*seat
	for _, s := range c.seats {
		if s.behind(at) {
			behind = append(behind, s)
		}
	}
	if len(behind) > 0 {
		return c.all(behind, func(s *seat) *frame { return &frame{Turn: c.onwards(s, behind, at)} })
	}
	c.now = at
	c.decide()
	if c.turn.Done {
		return nil
	}
	return c.act()
}

// next is when the engine or a bubble, besides one, does something by itself.
func (c *conductor) next(besides *seat) time.Duration {
	next := c.turn.Until
	for _, s := range c.seats {
		if s != besides {
			next = min(next, s.due())
		}
	}
	return next
}

// onwards is a turn in which a bubble goes on by itself: until somebody else does something
// or, with others at its side, to one instant.
func (c *conductor) onwards(s *seat, going []*seat, at time.Duration) *Turn {
	t := &Turn{Until: at, Lookahead: c.turn.Lookahead}
	if len(going) == 1 {
		t.Until = c.next(s)
	}
	s.until = t.Until
	return t
}

// decide asks the engine, with what arrived by now in the order that it has in one bubble.
func (c *conductor) decide() {
	var arrivals []Arrival
	for _, s := range c.seats {
		if len(s.heard) > 0 && s.heard[0].Now <= c.now {
			arrivals = append(slices.Clip(arrivals), s.heard[0].Arrivals...)
			s.heard = s.heard[1:]
		}
	}
	slices.SortStableFunc(arrivals, func(a, b Arrival) int {
		return cmp.Or(cmp.Compare(rank[a.Kind], rank[b.Kind]), strings.Compare(a.Process, b.Process))
	})
	c.deciding.Store(true)
	c.turn = c.engine.Quiesced(c.now, arrivals)
	c.deciding.Store(false)
	c.turns.Add(1)
	c.turn.Until = max(c.turn.Until, c.now) // what is over is due at once
}
