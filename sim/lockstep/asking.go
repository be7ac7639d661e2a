package lockstep

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// asking is the engine of a run in a child: it asks the parent's. The root of
// the bubble waits in a read of a pipe, during which virtual time does not pass.
//
// With each question it says when the first timer of the bubble fires.
//
// Each question makes the system switch between two processes, which takes longer
// than the engine's own work. So arrivals on which the engine has promised not to
// act (Turn.Lookahead) are sent together with the next question. If that is far
// off, they are sent without one: should the process die meanwhile, its last log
// lines explain why.
type asking struct {
	link  link
	mu    sync.Mutex // of what is sent: programs may ask while the root sleeps
	post  Post
	err   error
	probe *time.Timer

	until, lookahead time.Duration // of the last answer; until is also that of what arrived since
	late             []quiet       // what the parent does not know yet
	unasked          int           // quiet points since the last question; one of many arrivals counts for several
}

// mostUnasked bounds how long a child goes on without a question: the engine may
// have ended the run.
const mostUnasked = 64

// Connect implements Caller.
func (e *asking) Connect(post Post) { e.post = post }

func (e *asking) Quiesced(now time.Duration, arrivals []Arrival) Turn {
	dateBranches(now)
	if e.unasked >= mostUnasked || !e.promised(now, arrivals) {
		return e.answered(e.ask(now, arrivals))
	}
	if len(arrivals) == 0 {
		return Turn{Until: e.until}
	}
	e.unasked += 1 + len(arrivals)/100
	e.late = append(e.late, quiet{now, slices.Clone(arrivals)})
	if slices.ContainsFunc(arrivals, isRequest) {
		e.until = min(e.until, now+e.lookahead)
	}
	if e.until-now > e.lookahead {
		e.failed(e.send(true))
	}
	return Turn{Until: e.until, Done: e.err != nil}
}

// promised says whether the engine has promised to do nothing at this quiet point.
func (e *asking) promised(now time.Duration, arrivals []Arrival) bool {
	return e.lookahead > 0 && now < e.until && !slices.ContainsFunc(arrivals, isUrgent)
}

func isRequest(a Arrival) bool { return a.Kind == Request }

func isUrgent(a Arrival) bool { return a.Kind != Request && a.Kind != Note }

func (e *asking) answered(turn *Turn, err error) Turn {
	if err != nil {
		e.failed(err)
		return Turn{Done: true}
	}
	e.until, e.lookahead, e.unasked = turn.Until, turn.Lookahead, 0
	return *turn
}

func (e *asking) failed(err error) {
	if err != nil && e.err == nil {
		e.err = fmt.Errorf("lockstep: ask the parent: %w", err)
	}
}

func (e *asking) ask(now time.Duration, arrivals []Arrival) (*Turn, error) {
	e.late = append(e.late, quiet{now, arrivals})
	if err := e.send(false); err != nil {
		return nil, err
	}
	for {
		f, err := e.link.receive()
		switch {
		case err != nil:
			return nil, err
		case f.Turn != nil:
			return f.Turn, nil
		case f.Post == nil:
			return nil, errors.New("expected a turn, found another frame")
		}
		if err := e.link.send(&frame{Post: answered(e.post(*f.Post))}); err != nil {
			return nil, err
		}
	}
}

// send sends what the parent does not know yet.
func (e *asking) send(tell bool) error {
	next := e.next()
	if last := e.late[len(e.late)-1]; isFlood(last.Arrivals) {
		next = last.Now // who waited for room goes on at once
	}
	err := e.tell(&frame{Ask: &ask{Quiet: e.late, Tell: tell, Next: next}})
	e.late = nil // within a process, the other side has it now
	return err
}

func (e *asking) next() time.Duration {
	if !timers.readable {
		return unread
	}
	if e.probe == nil {
		e.probe = newProbe()
	}
	return time.Duration(nextTimer(e.probe) - start.UnixNano())
}

// asleep tells the parent that a long sleep goes on. What goes wrong with it goes
// wrong with the next question, too.
func (e *asking) asleep() { _ = e.tell(&frame{Alive: true}) }

func (e *asking) tell(f *frame) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.link.send(f)
}
