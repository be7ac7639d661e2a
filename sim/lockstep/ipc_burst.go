package lockstep

import (
	"bytes"
	"fmt"
	"time"
)

// A burst stands for several Turns at one instant, each with one watch event. A new watch of a thousand objects would
// otherwise cost a thousand switches between the processes.
//
// The child still lets all goroutines block after each event. As soon as it has a message for the engine, it drops the
// rest of the burst and says how far it has come. The engine then makes the same steps, so a burst does not change a run.
// Only if the child crashes does the trace lack the burst's later events.
type burst struct {
	At, Lookahead time.Duration
	First         Action
	Further       []Action
}

// A burstEngine is an Engine that knows its next watch events.
type burstEngine interface {
	Engine
	// UpcomingEvents returns the only actions of the next Turns, provided that nothing arrives and no time passes.
	// Until is the current time in each of those Turns.
	UpcomingEvents() []Action
}

// nextBurst returns the burst that begins with the current Turn, or nil.
func (c *coordinator) nextBurst() *burst {
	engine, ok := c.engine.(burstEngine)
	if !ok || !fitsBurst(&c.turn, c.now) || len(c.peers) != 1 || !c.peers[0].isIdle(c.now) {
		return nil
	}
	c.deciding.Store(true)
	further := engine.UpcomingEvents()
	c.deciding.Store(false)
	if len(further) == 0 {
		return nil
	}
	return &burst{At: c.now, Lookahead: c.turn.Lookahead, First: c.turn.Actions[0], Further: further}
}

func fitsBurst(t *Turn, now time.Duration) bool {
	return len(t.Actions) == 1 && t.Actions[0].Kind == Send && t.Until == now
}

// sendBurst gives a burst to the only peer, and then lets the engine catch up.
func (c *coordinator) sendBurst(b *burst) error {
	s := c.peers[0]
	s.until = c.now
	err := c.exchangeAll(c.peers, func(*peer) *frame { return &frame{Burst: b} })
	if err != nil || s.closed {
		return err
	}
	if s.taken < 0 || s.taken > len(b.Further) {
		return fmt.Errorf("%w: expected at most %d events of a burst, found %d", errProtocol, len(b.Further), s.taken)
	}
	for _, sent := range b.Further[:s.taken] {
		c.callEngine(nil)
		if c.turn.Done {
			return nil
		}
		if !fitsBurst(&c.turn, c.now) || c.turn.Actions[0].ID != sent.ID || !bytes.Equal(c.turn.Actions[0].Body, sent.Body) {
			return fmt.Errorf("expected the engine to send the event that it announced for watch %d at %v, found another turn", sent.ID, c.now)
		}
	}
	return nil
}

func (b *burst) turnOf(a Action) *Turn {
	return &Turn{Actions: []Action{a}, At: b.At, Until: b.At, Lookahead: b.Lookahead}
}

// continueBurst returns the next Turn of the current burst, or nil if the parent has to decide.
func (e *remoteEngine) continueBurst(now time.Duration, arrivals []Arrival) *Turn {
	b := e.burst
	if b == nil || e.taken == len(b.Further) || len(arrivals) > 0 || e.next() <= now {
		e.burst = nil
		return nil
	}
	turn := b.turnOf(b.Further[e.taken])
	e.taken++
	return turn
}
