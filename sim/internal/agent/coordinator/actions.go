package coordinator

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// act sends each of the engine's actions to the peer (child or local synctest bubble) that hosts
// its process, and waits for the results.
func (c *coordinator) act() error {
	if len(c.turn.Actions) == 0 {
		return nil
	}
	if s := c.startedEarly(&c.turn.Actions[0]); s != nil && len(c.turn.Actions) == 1 {
		err := c.dispatchEarly(nil)
		return cmp.Or(c.await(s), err)
	}
	if b := c.nextBurst(); b != nil {
		return c.sendBurst(b)
	}
	acting, leaving, err := c.distribute()
	if err != nil {
		return err
	}
	err = c.sendAll(acting, func(s *peer) *ipc.Frame {
		t := c.advanceTurn(s, acting, c.now)
		t.At, t.Actions, s.actions = c.now, s.actions, nil
		return &ipc.Frame{Turn: t}
	})
	if err == nil {
		err = c.dispatchEarly(acting)
	}
	if err = cmp.Or(c.awaitAll(acting), err); err != nil {
		return err
	}
	return c.exchangeAll(leaving, func(*peer) *ipc.Frame { return &ipc.Frame{Turn: &protocol.Turn{Done: true}} })
}

// distribute assigns each action to the peer that hosts its process. acting are the peers that
// received an action; leaving are the peers that shut down after it.
func (c *coordinator) distribute() (acting, leaving []*peer, _ error) {
	for _, a := range c.turn.Actions {
		s, err := c.route(&a)
		if err == nil {
			err = c.resume(s)
		}
		switch {
		case err != nil:
			return nil, nil, err
		case s == nil || s.closed:
			continue // the process has exited
		case len(s.pending) > 0 || s.clock > c.now || s.early != nil:
			return nil, nil, fmt.Errorf("%w: %s at %v", errBrokenLookahead, a.Kind, c.now)
		case len(s.actions) == 0:
			acting = append(acting, s)
		}
		s.actions = append(s.actions, a)
		if a.Kind == protocol.Stop && s.remote != nil && s.remote.Once {
			leaving = append(leaving, s)
		}
	}
	return acting, leaving, nil
}

// errBrokenLookahead means that the engine acted earlier than its Turn.Lookahead allowed.
var errBrokenLookahead = errors.New("the engine acted earlier than its lookahead allowed")

// errProtocol means that a child process violated the protocol.
var errProtocol = errors.New("the controller's process sent an unexpected frame")

// route returns the peer that an action is for, and converts the action's request ID to that peer's
// own numbering.
func (c *coordinator) route(a *protocol.Action) (*peer, error) {
	switch {
	case a.ID != 0:
		s := c.peers[a.ID>>peerIDShift]
		a.ID &= 1<<peerIDShift - 1
		return s, nil
	case a.Kind == protocol.Start:
		role, err := c.role(a.Process)
		if err == nil {
			a.Program = role.Program
			if role.Lease != "" {
				a.Args = append(slices.Clip(a.Args), agent.LeaseArg+role.Lease)
			}
			err = c.assignPeer(a.Process, role, agent.ModeAmong(a.Args))
		}
		return c.peerOf[a.Process], err
	}
	s := c.peerOf[a.Process]
	delete(c.peerOf, a.Process)
	return s, nil
}

// assignPeer gives a process the peer that hosts the programs of a role's Remote, or the one in this process
// if it has none. It starts the peer on first use. With Remote.Once, every process gets a new peer.
func (c *coordinator) assignPeer(process string, role Role, mode string) error {
	r := role.Remote
	if s := c.existingPeer(r); s != nil {
		c.peerOf[process] = s
		return nil
	}
	s := &peer{number: uint64(len(c.peers)), remote: r, clock: c.now}
	if r == nil {
		s.Link = c.startLocalBubble()
	} else {
		c.awaited.Store(nil)
		var err error
		if s.child, err = c.take(r, launchOf(role, mode, &c.options)); err != nil {
			return fmt.Errorf("the controller's process did not start: %w", err)
		}
		c.turns.Add(1) // the time of the start must not count against the next process
		s.Link, s.priorLeaks = s.child.wire, s.child.leaks
	}
	// The child may exit before it answers, and handleExit then needs the name of the process.
	c.peers, c.peerOf[process] = append(c.peers, s), s
	// Each peer gets its own seed; otherwise their backoff jitter would be identical.
	b := &ipc.Begin{At: c.now, Stuck: c.options.Stuck, Seed: c.options.Seed + s.number<<protocol.PeerSeedShift, Chances: c.options.Chances, Callers: c.options.Callers}
	return c.exchangeAll([]*peer{s}, func(*peer) *ipc.Frame { return &ipc.Frame{Begin: b} })
}

// existingPeer returns the running peer that would host a new process of r, or nil.
func (c *coordinator) existingPeer(r *Remote) *peer {
	for _, s := range c.peers {
		if s.remote == r && !s.closed && (r == nil || !r.Once) {
			return s
		}
	}
	return nil
}

// startLocalBubble starts a synctest bubble for the programs that run in this process.
func (c *coordinator) startLocalBubble() ipc.Link {
	coordinatorEnd, bubbleEnd := ipc.NewChanLink()
	go func() {
		f, err := bubbleEnd.Receive()
		if err != nil {
			return
		}
		if report, err := bubble.RunLinked(bubbleEnd, f.Begin, c.options); err == nil {
			_ = bubbleEnd.Send(&ipc.Frame{End: &report}) // the coordinator may have stopped listening
		}
	}()
	return coordinatorEnd
}

// exchangeAll sends a frame to each peer and waits for their replies. The peers work concurrently,
// and the order of their replies does not matter.
func (c *coordinator) exchangeAll(peers []*peer, frameFor func(*peer) *ipc.Frame) error {
	err := c.sendAll(peers, frameFor)
	return cmp.Or(c.awaitAll(peers), err)
}

func (c *coordinator) sendAll(peers []*peer, frameFor func(*peer) *ipc.Frame) (err error) {
	for _, s := range peers {
		if !s.closed {
			c.awaited.Store(s)
			err = cmp.Or(err, s.sendRequest(frameFor(s)))
		}
	}
	return err
}

func (c *coordinator) awaitAll(peers []*peer) (err error) {
	for _, s := range peers {
		if !s.closed {
			err = cmp.Or(err, c.await(s))
		}
	}
	return err
}

// await reads a peer's frames until the peer waits for the engine's reply or has finished the run.
func (c *coordinator) await(s *peer) error {
	s.awaitingReply, s.early = false, nil
	c.awaited.Store(s)
	defer c.awaited.Store(nil)
	for {
		f, err := c.receive(s)
		switch {
		case err != nil:
			return s.handleExit(err, c.processesIn(s), c.now)
		case s.child != nil && c.options.IsAborted():
			s.kill()
			return errAborted
		case f.Alive:
		case f.End != nil:
			c.awaited.Store(nil) // the child may go on to serve another run
			return c.finishPeer(s, f.End)
		case f.Ask == nil:
			s.kill()
			return errProtocol
		default:
			if err := s.record(f.Ask, c.now); err != nil {
				s.kill()
				return err
			}
			if !f.Ask.NoReply {
				return c.checkTimersReadable(s)
			}
		}
	}
}

// finishPeer merges the report of a peer that has finished the run.
func (c *coordinator) finishPeer(s *peer, end *protocol.Report) error {
	r := &c.report
	r.Shared = s.release(end, c.options.MayStay, c.Alone) || r.Shared
	r.Leaks, r.Branches = append(r.Leaks, end.Leaks...), append(r.Branches, end.Branches...)
	slices.SortStableFunc(r.Branches, func(a, b protocol.Branch) int { return cmp.Compare(a.At, b.At) })
	r.CacheReads = tracing.SortCacheReads(append(r.CacheReads, end.CacheReads...))
	r.Reads = tracing.MergeReads(r.Reads, end.Reads)
	r.Blocks = append(r.Blocks, end.Blocks...)
	slices.Sort(r.Blocks)
	r.Blocks = slices.Compact(r.Blocks)
	if end.Hung != "" {
		return errors.New(end.Hung)
	}
	return nil
}

// checkTimersReadable returns an error if the run has several peers and this one cannot report when
// its next timer fires.
func (c *coordinator) checkTimersReadable(s *peer) error {
	if s.next == ipc.UnknownTimer && len(c.peers) > 1 {
		return errors.New("cannot synchronize the clocks of several processes: the timers of their Go version cannot be read; build them with a supported Go version")
	}
	return nil
}

// processesIn returns the names of the simulated processes that a peer hosts.
func (c *coordinator) processesIn(s *peer) []string {
	var all []string
	for process, host := range c.peerOf {
		if host == s {
			all = append(all, process)
		}
	}
	return all
}

// receive returns a peer's next frame, and answers any discovery requests that precede it.
func (c *coordinator) receive(s *peer) (*ipc.Frame, error) {
	for {
		f, err := s.Receive()
		c.turns.Add(1)
		if err != nil || f.Discover == nil {
			return f, err
		}
		t := &protocol.Turn{}
		if d, ok := c.engine.(protocol.Discoverer); ok {
			t.Actions = []protocol.Action{d.Discover(f.Discover)}
		}
		if err := s.Send(&ipc.Frame{Turn: t}); err != nil {
			return nil, err
		}
	}
}
