package coordinator

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// A peer is the coordinator's handle on one synctest bubble: a group of programs with its own
// virtual clock, in a child process or in this one.
type peer struct {
	ipc.Link
	number uint64
	remote *Remote // nil if the peer runs in this process
	child  *child

	clock         time.Duration        // the peer's virtual time
	until         time.Duration        // the time by which the peer must contact the engine again
	next          time.Duration        // when the peer's next timer fires; it is idle until then
	pending       []ipc.QuiescentPoint // batches of the peer's messages not yet passed to the engine, in order
	actions       []protocol.Action    // engine actions not yet sent to the peer
	early         *protocol.Action     // the action that was sent ahead of time by dispatchEarly, or nil
	taken         int                  // as in the peer's last query
	awaitingReply bool                 // a frame was sent and the reply has not been read
	paused        bool                 // the peer's timers do not fire; see pauser
	closed        bool

	priorLeaks, leaks string // the goroutines leaked by the child's previous run and by this run
}

// never is later than the end of any run.
const never = time.Duration(math.MaxInt64)

// replica returns the Role.Replica of the main function that the peer runs, or 0.
func (s *peer) replica() int {
	if s.child == nil {
		return 0
	}
	return s.child.launch.replica
}

// due returns the earliest time at which the peer may have a message for the engine.
func (s *peer) due() time.Duration {
	switch {
	case len(s.pending) > 0:
		return s.pending[0].Now
	case s.closed || s.paused || s.next == ipc.UnknownTimer:
		return never
	}
	return s.next
}

// behind reports whether the peer must be advanced because one of its timers may fire by the time
// at.
func (s *peer) behind(at time.Duration) bool {
	if s.closed || s.paused || s.early != nil || len(s.pending) > 0 {
		return false
	}
	return s.next <= at && s.next != ipc.UnknownTimer || s.next == ipc.UnknownTimer && s.clock < at
}

// isIdle reports whether the peer has nothing to do or report up to the time at, unless it receives
// an action.
func (s *peer) isIdle(at time.Duration) bool {
	return !s.closed && !s.paused && s.early == nil && len(s.pending) == 0 && s.clock <= at && !s.behind(at)
}

// sendRequest sends a frame that expects a reply. It ignores EPIPE, because the following read
// describes a child's exit better.
func (s *peer) sendRequest(f *ipc.Frame) error {
	s.awaitingReply = true
	if err := s.Send(f); !errors.Is(err, syscall.EPIPE) {
		return err
	}
	return nil
}

// peerIDShift is the bit position of the peer's number in a request ID. The first peer is 0, so its
// IDs are the same as in a run without a coordinator.
const peerIDShift = 48

// record queues the timestamped batches of messages in a peer's query until the engine's clock
// reaches them. now is the engine's current time.
func (s *peer) record(a *ipc.Query, now time.Duration) error {
	for _, q := range a.Points {
		if last := max(s.clock, s.until); q.Now > last || q.Now < now && len(q.Arrivals) > 0 {
			return fmt.Errorf("%w: expected a quiescent point between %v and %v, found one at %v", errProtocol, now, last, q.Now)
		}
		s.clock = q.Now
		if len(q.Arrivals) == 0 {
			continue
		}
		for i := range q.Arrivals {
			if q.Arrivals[i].ID != 0 {
				q.Arrivals[i].ID |= s.number << peerIDShift
			}
		}
		s.pending = append(s.pending, q)
	}
	s.next = a.Next
	s.taken = a.Taken
	return nil
}

// release closes a peer that has finished the run, and reports whether its child is kept for more
// runs.
func (s *peer) release(end *protocol.Report, mayStay []string, alone bool) (reused bool) {
	s.closed = true
	if s.child == nil {
		return false
	}
	s.leaks, reused = leakSignature(end, mayStay)
	if s.child.leaks = s.leaks; s.leaks != "" {
		s.child.leakyRuns++
		reused = reused && s.child.leakyRuns < maxLeakyRuns && !s.remote.leaksVary.Load()
	}
	if !reused || s.leaksDiffer() || alone || s.remote.Isolate || s.remote.Once || s.child.interrupted.Load() {
		s.child.close()
		return false
	}
	s.remote.release(s.child)
	return true
}

// kill terminates the peer, and its child process if any, in the middle of the run.
func (s *peer) kill() {
	s.closed = true
	if here, ok := s.Link.(*ipc.ChanLink); ok {
		here.Close()
	}
	if s.child != nil {
		s.child.kill()
	}
}

// handleExit handles a failed read from a peer. If the child exited on its own, it queues a Panic
// message for the engine. Any other failure is returned as an error.
func (s *peer) handleExit(err error, processes []string, now time.Duration) error {
	s.closed = true
	if s.child == nil {
		return err
	}
	d := s.child.reap(err)
	switch {
	case len(processes) == 0 && d.selfExit:
		return nil // all its processes were already stopped, so the exit affects nothing
	case len(processes) == 0:
		return errors.New("the controller's process ended: " + d.text)
	}
	slices.Sort(processes)
	names := strings.Join(processes, " or ")
	if !d.selfExit {
		return fmt.Errorf("the controller's process ended while it was running %s: %s", names, d.text)
	}
	// The process names and the first line of this text enter the IDs of findings.
	s.pending = append(s.pending, ipc.QuiescentPoint{Now: max(s.clock, now), Arrivals: []protocol.Arrival{{Kind: protocol.Panic, Process: names, Text: "the process ended: " + d.text}}})
	return nil
}
