package bubble

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
)

// remoteEngine is the Engine of a run in a child process. It forwards each call to the parent's
// engine, together with the time at which the child's next timer fires. The run loop then blocks on
// the pipe, so virtual time stands still.
//
// Each query costs a switch between processes, which takes longer than the engine's own work. So
// requests and log lines that the engine has promised not to act on yet (Turn.Lookahead) are
// batched with the next query. If that query is far off, they are sent without waiting for a reply,
// so that the parent has the last log lines should the process crash.
type remoteEngine struct {
	link  ipc.Link
	mu    sync.Mutex // guards sending: programs may send discovery requests while the run loop sleeps
	post  protocol.Post
	err   error
	probe *time.Timer
	// silent is the period of tickers that never lead to a message, or 0. The other bubbles need not
	// stop for them.
	silent time.Duration

	until, lookahead time.Duration        // from the engine's last Turn; a later request may lower until
	unsent           []ipc.QuiescentPoint // batches of messages not yet sent to the parent
	unreported       int                  // batches since the parent last replied; a large batch counts as several

	burst *ipc.Burst // nil unless the last Turn has come from one
	taken int        // as in query
}

// queueHeartbeat is the period of the ticker in client-go's delaying queue, which only repeats the
// work of the queue's timer. Options.KubeControllers have no other ticker with that period.
const queueHeartbeat = 10 * time.Second

// maxUnreported limits how long a child continues without a query, since the engine may have ended
// the run.
const maxUnreported = 64

// Connect implements Caller.
func (e *remoteEngine) Connect(post protocol.Post) { e.post = post }

func (e *remoteEngine) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	tracing.TimestampBranches(now)
	if turn := e.continueBurst(now, arrivals); turn != nil {
		return *turn
	}
	if e.unreported >= maxUnreported || !e.withinLookahead(now, arrivals) {
		return e.acceptTurn(e.ask(now, arrivals))
	}
	if len(arrivals) == 0 {
		return protocol.Turn{Until: e.until}
	}
	e.unreported += 1 + len(arrivals)/100
	e.unsent = append(e.unsent, ipc.QuiescentPoint{Now: now, Arrivals: slices.Clone(arrivals)})
	if slices.ContainsFunc(arrivals, isRequest) {
		e.until = min(e.until, now+e.lookahead)
	}
	if e.until-now > e.lookahead {
		e.setErr(e.send(true))
	}
	return protocol.Turn{Until: e.until, Done: e.err != nil}
}

// withinLookahead reports whether the engine has promised (Turn.Lookahead) not to react to these
// messages yet, so that sending them can wait.
func (e *remoteEngine) withinLookahead(now time.Duration, arrivals []protocol.Arrival) bool {
	return e.lookahead > 0 && now < e.until && !slices.ContainsFunc(arrivals, isUrgent)
}

func isRequest(a protocol.Arrival) bool { return a.Kind == protocol.Request }

func isUrgent(a protocol.Arrival) bool { return a.Kind != protocol.Request && a.Kind != protocol.Note }

func (e *remoteEngine) acceptTurn(turn *protocol.Turn, err error) protocol.Turn {
	if err != nil {
		e.setErr(err)
		return protocol.Turn{Done: true}
	}
	e.until, e.lookahead, e.unreported = turn.Until, turn.Lookahead, 0
	return *turn
}

func (e *remoteEngine) setErr(err error) {
	if err != nil && e.err == nil {
		e.err = fmt.Errorf("lockstep: query the parent process: %w", err)
	}
}

func (e *remoteEngine) ask(now time.Duration, arrivals []protocol.Arrival) (*protocol.Turn, error) {
	e.unsent = append(e.unsent, ipc.QuiescentPoint{Now: now, Arrivals: arrivals})
	if err := e.send(false); err != nil {
		return nil, err
	}
	for {
		f, err := e.link.Receive()
		switch {
		case err != nil:
			return nil, err
		case f.Turn != nil:
			return f.Turn, nil
		case f.Burst != nil:
			e.burst = f.Burst
			return f.Burst.TurnOf(f.Burst.First), nil
		case f.Post == nil:
			return nil, errors.New("expected a turn, found another frame")
		}
		if err := e.link.Send(&ipc.Frame{Post: protocol.ReplyOrFailure(e.post(*f.Post))}); err != nil {
			return nil, err
		}
	}
}

// send sends the buffered batches of messages to the parent.
func (e *remoteEngine) send(noReply bool) error {
	next := e.next()
	if last := e.unsent[len(e.unsent)-1]; exceedsNoteLimit(last.Arrivals) {
		next = last.Now // goroutines that were blocked by maxPendingNotes resume at once
	}
	err := e.sendFrame(&ipc.Frame{Ask: &ipc.Query{Points: e.unsent, NoReply: noReply, Next: next, Taken: e.taken}})
	e.taken = 0
	e.unsent = nil // over a ipc.ChanLink, the receiver now owns the slice
	return err
}

func (e *remoteEngine) next() time.Duration {
	if !timers.readable {
		return ipc.UnknownTimer
	}
	if isPaced() { // the real world may wake a goroutine at any time
		return time.Since(protocol.Epoch) + 1
	}
	if e.probe == nil {
		e.probe = newProbe()
	}
	return time.Duration(nextTimer(e.probe, e.silent) - protocol.Epoch.UnixNano())
}

// heartbeat signals to the parent that a long sleep is still in progress. It ignores errors,
// because the next query fails in the same way.
func (e *remoteEngine) heartbeat() { _ = e.sendFrame(&ipc.Frame{Alive: true}) }

func (e *remoteEngine) sendFrame(f *ipc.Frame) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.link.Send(f)
}

// continueBurst returns the next Turn of the current burst, or nil if the parent has to decide.
func (e *remoteEngine) continueBurst(now time.Duration, arrivals []protocol.Arrival) *protocol.Turn {
	b := e.burst
	if b == nil || e.taken == len(b.Further) || len(arrivals) > 0 || e.next() <= now {
		e.burst = nil
		return nil
	}
	turn := b.TurnOf(b.Further[e.taken])
	e.taken++
	return turn
}
