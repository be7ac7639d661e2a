package coordinator

import (
	"bytes"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A burstEngine is an Engine that knows its next watch events.
type burstEngine interface {
	protocol.Engine
	// UpcomingEvents returns the only actions of the next Turns, provided that nothing arrives and no time passes.
	// Until is the current time in each of those Turns.
	UpcomingEvents() []protocol.Action
}

// nextBurst returns the burst that begins with the current Turn, or nil.
func (c *coordinator) nextBurst() *ipc.Burst {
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
	return &ipc.Burst{At: c.now, Lookahead: c.turn.Lookahead, First: c.turn.Actions[0], Further: further}
}

func fitsBurst(t *protocol.Turn, now time.Duration) bool {
	return len(t.Actions) == 1 && t.Actions[0].Kind == protocol.Send && t.Until == now
}

// sendBurst gives a burst to the only peer, and then lets the engine catch up.
func (c *coordinator) sendBurst(b *ipc.Burst) error {
	s := c.peers[0]
	s.until = c.now
	err := c.exchangeAll(c.peers, func(*peer) *ipc.Frame { return &ipc.Frame{Burst: b} })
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
