package lockstep

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"syscall"
	"time"
)

// A seat is one bubble in a run, as the conductor sees it.
type seat struct {
	link
	number uint64
	remote *Remote // nil for a bubble of this process
	child  *child

	clock   time.Duration // where it stands
	until   time.Duration // when it was to ask again at the latest
	next    time.Duration // when its first timer fires: before, it does nothing by itself
	heard   []quiet       // what the engine does not know yet, in order
	actions []Action      // what it is to do
	early   *Action       // what it has begun with before its turn
	unheard bool          // it was told something, and has not answered
	gone    bool

	inherited, left string // the goroutines that stayed of its process' last run, and of this one
}

const (
	// never is later than any run ends.
	never = time.Duration(math.MaxInt64)
	// unread is when the first timer fires where this Go's timers cannot be read.
	unread = time.Duration(-1)
)

// due is when the bubble has something for the engine, or may have.
func (s *seat) due() time.Duration {
	switch {
	case len(s.heard) > 0:
		return s.heard[0].Now
	case s.gone || s.next == unread:
		return never
	}
	return s.next
}

// behind says that the bubble may do something by itself until an instant.
func (s *seat) behind(at time.Duration) bool {
	if s.gone || s.early != nil || len(s.heard) > 0 {
		return false
	}
	return s.next <= at && s.next != unread || s.next == unread && s.clock < at
}

// waits says that the bubble has nothing to do or to say until it is told something at an instant.
func (s *seat) waits(at time.Duration) bool {
	return !s.gone && s.early == nil && len(s.heard) == 0 && s.clock <= at && !s.behind(at)
}

// tell sends a frame. Of a child that has ended, the answer tells more than that it reads no more.
func (s *seat) tell(f *frame) error {
	s.unheard = true
	if err := s.send(f); !errors.Is(err, syscall.EPIPE) {
		return err
	}
	return nil
}

// The upper bits of an exchange's ID say in which bubble it is. Those of the first one are as
// they are without a conductor.
const seatBit = 48

// take keeps what the bubble says until the engine is to know it, which is at now or later.
func (s *seat) take(a *ask, now time.Duration) error {
	for _, q := range a.Quiet {
		if last := max(s.clock, s.until); q.Now > last || q.Now < now && len(q.Arrivals) > 0 {
			return fmt.Errorf("%w: a quiet point at %v, when one was to come from %v to %v", errForeign, q.Now, now, last)
		}
		s.clock = q.Now
		if len(q.Arrivals) == 0 {
			continue
		}
		for i := range q.Arrivals {
			if q.Arrivals[i].ID != 0 {
				q.Arrivals[i].ID |= s.number << seatBit
			}
		}
		s.heard = append(s.heard, q)
	}
	s.next = a.Next
	return nil
}

// leave ends the seat of a bubble that has ended the run, and says whether its process makes more.
func (s *seat) leave(end *Report, mayStay []string, alone bool) (goesOn bool) {
	s.gone = true
	if s.child == nil {
		return false
	}
	s.left, goesOn = end.stayed(mayStay)
	if s.child.left = s.left; s.left != "" {
		s.child.stays++
		goesOn = goesOn && s.child.stays < mostStays && !s.remote.startsOnce.Load()
	}
	if !goesOn || s.doubted() || alone || s.remote.Isolate || s.remote.Once || s.child.interrupted.Load() {
		s.child.close()
		return false
	}
	s.remote.give(s.child)
	return true
}

// kill ends the bubble in the middle of the run.
func (s *seat) kill() {
	s.gone = true
	if here, ok := s.link.(*passage); ok {
		close(here.closed)
	}
	if s.child != nil {
		s.child.kill()
	}
}

// died notes the end of a child that ended by itself for the engine; any other end of one is
// an error.
func (s *seat) died(err error, processes []string, now time.Duration) error {
	s.gone = true
	if s.child == nil {
		return err
	}
	d := s.child.autopsy(err)
	switch {
	case len(processes) == 0 && d.own:
		return nil // all that it ran was stopped before: how it takes that changes nothing any more
	case len(processes) == 0:
		return errors.New("the controller's process ended: " + d.text)
	}
	slices.Sort(processes)
	who := strings.Join(processes, " or ")
	if !d.own {
		return fmt.Errorf("the controller's process ended, in which %s ran: %s", who, d.text)
	}
	s.heard = append(s.heard, quiet{max(s.clock, now), []Arrival{{Kind: Panic, Process: who, Text: "the process ended: " + d.text}}})
	return nil
}
