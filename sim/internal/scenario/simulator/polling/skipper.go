// Package polling pauses a controller between the equal turns of a loop that changes nothing, so that a long run is cheap.
package polling

import (
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// runTimes tells a Skipper which times of a run matter.
type runTimes interface {
	// Healed returns the time at which the last fault ends.
	Healed() time.Duration
	// NextDeadline returns the first time after now at which the user acts, a check looks at the state, or the run ends.
	NextDeadline(now time.Duration) time.Duration
	// CountsWrites returns the time from which a check counts the writes per minute, if one does.
	CountsWrites() (from time.Duration, isCounted bool)
}

// A Skipper skips the equal turns of the controllers' polling loops in one run. Its decisions depend only on the run's
// steps and times, so they are the same in every repetition.
//
// If a controller repeats its requests at a steady interval while nothing changes in the cluster, its
// process is paused between two turns, as SIGSTOP would pause it. A pause is never longer than the time
// since the last change, so a long timer fires late, but it fires. Any change ends the pause, and
// pauses get shorter towards the next deadline, so that the controller has caught up by then.
type Skipper struct {
	times runTimes
	loops []*pollingLoop
	// changed is the time of the last significant step.
	changed time.Duration
	steps   int
	// idle holds the resourceVersions whose writes were not significant.
	idle map[uint64]bool
	// pending holds the loop of each request or call that has no reply yet, by its ID.
	pending map[uint64]*pollingLoop
}

// NewSkipper returns a Skipper for the named processes.
func NewSkipper(times runTimes, processes []string) *Skipper {
	s := &Skipper{times: times, idle: map[uint64]bool{}, pending: map[uint64]*pollingLoop{}}
	for _, name := range processes {
		s.loops = append(s.loops, &pollingLoop{process: name, seen: map[pollRequest]time.Duration{}})
	}
	return s
}

// loopOf returns the loop of a process, or nil if that is no controller.
func (s *Skipper) loopOf(process string) *pollingLoop {
	if i := slices.IndexFunc(s.loops, func(l *pollingLoop) bool { return l.process == process }); i >= 0 {
		return s.loops[i]
	}
	return nil
}

// Arrived notes the messages of the processes, before the engine gets them.
func (s *Skipper) Arrived(arrivals []protocol.Arrival) {
	for i := range arrivals {
		switch a := &arrivals[i]; a.Kind {
		case protocol.Request, protocol.Call:
			if l := s.loopOf(a.Process); l != nil && a.Op != engine.OpAwaitOutage { // that call has no timeout
				s.pending[a.ID] = l
			}
		case protocol.Cancel:
			delete(s.pending, a.ID)
		default:
		}
	}
}

// cacheDelay is how long a pause continues after a change, unless a watch event ends it. A poll at the
// very time of the change would always read a stale cache.
const cacheDelay = 10 * time.Millisecond

// Observe notes a step of the run.
func (s *Skipper) Observe(step *engine.Step) {
	s.steps++
	own := s.loopOf(step.Point.Process)
	if own != nil {
		own.resume()
		own.noteLease(step)
	}
	switch {
	case s.isSignificant(step, own != nil):
		s.changed = step.At
		for _, l := range s.loops {
			l.forget()
			l.until = min(l.until, step.At+cacheDelay)
		}
	case own != nil && isPoll(step.Point):
		own.note(step, s.steps)
		if from, counted := s.times.CountsWrites(); counted && engine.IsWrite(step.Point.Verb) {
			own.countWrite(step, from)
		}
	}
}

// ResumeAll ends all pauses, as is needed when the API server calls a webhook.
func (s *Skipper) ResumeAll() {
	for _, l := range s.loops {
		l.resume()
		l.turned = false
	}
}

// Plan begins and ends the pauses that are due after the engine has returned a turn. It returns the
// time by which it must be called again, which is at most turn.Until.
func (s *Skipper) Plan(now time.Duration, turn *protocol.Turn) time.Duration {
	s.noteReplies(turn.Actions)
	until := turn.Until
	for _, l := range s.loops {
		if now >= l.until || now < s.times.Healed() {
			l.resume()
		}
		if l.until == 0 && l.repeats() && !s.isWaiting(l) {
			if rest := l.restsFrom(); now < rest {
				until = min(until, rest)
			} else {
				l.pause(now, s.pauseLength(l, now))
			}
		}
		if l.until > 0 {
			until = min(until, l.until)
		}
	}
	return until
}

// Paused returns the processes that are paused.
func (s *Skipper) Paused() (processes []string) {
	for _, l := range s.loops {
		if l.until > 0 {
			processes = append(processes, l.process)
		}
	}
	return processes
}

func (s *Skipper) noteReplies(actions []protocol.Action) {
	for i := range actions {
		if a := &actions[i]; a.Kind != protocol.Stop {
			delete(s.pending, a.ID)
		} else {
			maps.DeleteFunc(s.pending, func(_ uint64, l *pollingLoop) bool { return l.process == a.Process })
		}
	}
}

// isWaiting reports whether a process waits for a reply. A pause could then make its request time out.
func (s *Skipper) isWaiting(l *pollingLoop) bool {
	for _, waiting := range s.pending {
		if waiting == l {
			return true
		}
	}
	return false
}

// mayHideWriteLoop reports whether a check has to see more turns, up to a minute of them, to judge a loop's writes.
func (s *Skipper) mayHideWriteLoop(l *pollingLoop, now time.Duration) bool {
	from, counted := s.times.CountsWrites()
	proven := l.provenLoop && l.countedFrom == from
	return counted && l.writesOften && !proven && now >= from && now <= max(from, s.changed)+time.Minute+l.period
}

// A timer fires at most maxDelay late, or by 1/delayDivisor of the time since the last change if that
// is more.
const (
	maxDelay     = 30 * time.Second
	delayDivisor = 8
)

// pauseLength returns how long a process may be paused from now on.
func (s *Skipper) pauseLength(l *pollingLoop, now time.Duration) time.Duration {
	if now < s.times.Healed() || s.mayHideWriteLoop(l, now) {
		return 0
	}
	quiet := now - s.changed
	length := min(quiet, max(maxDelay, quiet/delayDivisor), (s.times.NextDeadline(now)-now)*3/4)
	if l.renewBy > now {
		length = min(length, l.renewBy-now)
	}
	return length
}
