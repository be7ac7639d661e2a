package coordinator

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// post implements Post for the programs of all peers, which are paused while the engine runs. Like
// a Service, it skips replicas that do not listen. It prefers the last replica, which is normally
// not the leader, because webhooks must work without the Lease.
func (c *coordinator) post(request protocol.Letter) (*protocol.Letter, error) {
	c.deciding.Store(false)
	defer c.deciding.Store(true)
	down := false
	for _, s := range slices.SortedStableFunc(slices.Values(c.peers), func(a, b *peer) int { return b.replica() - a.replica() }) {
		if s.closed {
			continue
		}
		switch answer, err := c.postTo(s, request); {
		case errors.Is(err, protocol.ErrDown) && s.replica() > 0:
			down = true
		case !errors.Is(err, protocol.ErrNobody):
			return answer, err
		}
	}
	if down || c.isDown() {
		return nil, protocol.ErrDown
	}
	return nil, protocol.ErrNobody
}

// isDown reports whether some Remote's child has exited and has not been restarted yet.
func (c *coordinator) isDown() bool {
	up := map[*Remote]bool{}
	for _, s := range c.peers {
		up[s.remote] = up[s.remote] || !s.closed
	}
	return slices.Contains(slices.Collect(maps.Values(up)), false)
}

func (c *coordinator) postTo(s *peer, request protocol.Letter) (*protocol.Letter, error) {
	if err := c.resume(s); err != nil {
		return nil, err
	}
	if s.clock < c.now { // first advance the peer's clock to the time of the request
		s.until = c.now
		if err := c.exchangeAll([]*peer{s}, func(*peer) *ipc.Frame { return &ipc.Frame{Turn: &protocol.Turn{Until: c.now}} }); err != nil {
			return nil, err
		}
	}
	if s.closed { // the child has exited while its clock advanced
		return nil, protocol.ErrDown
	}
	c.awaited.Store(s)
	defer c.awaited.Store(nil)
	if err := s.Send(&ipc.Frame{Post: &request}); err != nil {
		return nil, err
	}
	f, err := c.receive(s)
	switch {
	case err != nil:
		return nil, cmp.Or(s.handleExit(err, c.processesIn(s), c.now), err)
	case f.Post == nil:
		return nil, errProtocol
	}
	if s.next != ipc.UnknownTimer {
		s.next = c.now // collect any API requests and log lines that the webhook call caused
	}
	return f.Post.Result()
}
