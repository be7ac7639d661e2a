package coordinator

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A pauser is an Engine that pauses processes, as SIGSTOP or a lack of CPU time does. No timer of a
// paused process fires. When the process resumes, each timer that has become due fires once.
type pauser interface {
	protocol.Engine
	// Paused returns the processes that are paused from the latest call of Quiesced until the next.
	Paused() []string
}

// applyPauses pauses and resumes the peers as the engine asks. A peer that hosts several processes
// keeps running, because they share its timers.
func (c *coordinator) applyPauses() error {
	engine, ok := c.engine.(pauser)
	if !ok {
		return nil
	}
	paused := engine.Paused()
	for _, s := range c.peers {
		if slices.ContainsFunc(paused, func(process string) bool { return c.peerOf[process] == s }) {
			s.paused = s.paused || s.next != ipc.UnknownTimer && s.isIdle(c.now) && len(c.processesIn(s)) == 1
		} else if err := c.resume(s); err != nil {
			return err
		}
	}
	return nil
}

// resume ends the pause of a peer, if it is paused. Its overdue timers fire just after the current time,
// so the actions of the current turn come first.
func (c *coordinator) resume(s *peer) error {
	if s == nil || !s.paused {
		return nil
	}
	s.paused, s.until = false, c.now
	return c.exchangeAll([]*peer{s}, func(*peer) *ipc.Frame {
		return &ipc.Frame{Turn: &protocol.Turn{At: c.now, Until: c.now, Resume: true}}
	})
}
