package coordinator

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// dispatchEarly lets idle child processes start on the actions that the engine will send them next.
func (c *coordinator) dispatchEarly(acting []*peer) error {
	engine, ok := c.engine.(protocol.Foreseer)
	if !ok || c.turn.Until > c.now {
		return nil
	}
	idle := func(process string) bool {
		s, known := c.childOf(process)
		return known && (s == nil || s.isIdle(c.now) && !slices.Contains(acting, s))
	}
	for {
		c.deciding.Store(true)
		foreseen, ok := engine.Foresee(idle)
		c.deciding.Store(false)
		if !ok {
			return nil
		}
		a := foreseen
		s, err := c.route(&a)
		if err != nil || s.closed { // the engine learns of an exit when it is called next
			return err
		}
		s.early = &foreseen
		c.awaited.Store(s)
		if err := s.sendRequest(&ipc.Frame{Turn: &protocol.Turn{At: c.now, Until: c.now, Lookahead: c.turn.Lookahead, Actions: []protocol.Action{a}}}); err != nil {
			return err
		}
		s.until = c.now
	}
}

// childOf returns the peer for the child process in which a simulated process runs or would start;
// it is nil if that peer has not started yet. known is false for a process that does not run in a
// child.
func (c *coordinator) childOf(process string) (s *peer, known bool) {
	if s := c.peerOf[process]; s != nil {
		return s, s.remote != nil
	}
	role, err := c.role(process)
	if err != nil || role.Remote == nil {
		return nil, false
	}
	return c.existingPeer(role.Remote), true
}

// startedEarly returns the peer that dispatchEarly has already sent this action to, or nil.
func (c *coordinator) startedEarly(a *protocol.Action) *peer {
	for _, s := range c.peers {
		if e := s.early; e != nil && e.Kind == a.Kind && e.ID == a.ID && e.Process == a.Process {
			return s
		}
	}
	return nil
}
