package polling

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A pollingLoop is what one process has done since the last significant step. Its requests form turns, which are
// separated by the longest gaps.
type pollingLoop struct {
	process string
	// seen holds the latest time of each distinct request.
	seen map[pollRequest]time.Duration
	// counted holds the times of each write after countedFrom, which is when a check begins to count. provenLoop is
	// true once they are more than that check allows.
	counted     map[pollRequest][]time.Duration
	countedFrom time.Duration
	provenLoop  bool
	// last is the time of the latest request.
	last time.Duration
	// period is the gap between two turns, and turns counts such gaps.
	period time.Duration
	turns  int
	// began and firstStep are the time and the number of the step with which the latest turn began.
	began     time.Duration
	firstStep int
	// hot is true if the loop has more steps than the engine allows in the long run. It is then a finding,
	// which a pause would hide.
	hot bool
	// writesOften is true if a write repeats fast enough to be a write loop.
	writesOften bool

	// turned is true if the process has made a request since a pause was last considered.
	turned bool
	// interrupted is true if the process was paused after its latest request.
	interrupted bool
	// until is the end of the current pause, or 0.
	until time.Duration
	// renewBy is the time by which the process must be able to renew its Lease.
	renewBy time.Duration
}

// A pollRequest identifies the steps that are the same in every turn.
type pollRequest struct {
	point   engine.Point // without the occurrence
	outcome string
	changes bool
}

func requestOf(step *engine.Step) pollRequest {
	r := pollRequest{step.Point, step.Outcome, len(step.Changes) > 0}
	r.point.N = 0
	return r
}

const (
	// minTurns is how many equal gaps make a polling loop. The gaps of an exponential backoff differ.
	minTurns = 3
	// maxStepsPerSecond is the rate of steps that engine.Limits allows by default.
	maxStepsPerSecond = 60
)

// forget starts the observation afresh.
func (l *pollingLoop) forget() {
	clear(l.seen)
	l.period, l.turns, l.writesOften = 0, 0, false
}

// note adds a request that has changed nothing significant. number is its position in the trace.
func (l *pollingLoop) note(step *engine.Step, number int) {
	r := requestOf(step)
	previous, repeated := l.seen[r]
	if repeated && engine.IsWrite(r.point.Verb) {
		limit := time.Duration(state.MaxWritesPerMinute(!r.changes))
		l.writesOften = l.writesOften || (step.At-previous)*limit < time.Minute
	}
	gap, begins := step.At-l.last, true
	switch {
	case !repeated:
		l.period, l.turns = 0, 0
	case l.interrupted:
	case gap > l.period*5/4 || step.At-l.began > 4*l.period && gap < l.period*3/4: // the turns have become slower, or faster
		l.period, l.turns = gap, 1
	case gap >= l.period*3/4:
		l.turns++
		l.hot = float64(number-l.firstStep) > maxStepsPerSecond*(step.At-l.began).Seconds()
	default:
		begins = false
	}
	if begins {
		l.began, l.firstStep = step.At, number
	}
	l.seen[r], l.last, l.turned, l.interrupted = step.At, step.At, true, false
}

// countWrite counts a write as the check noWriteLoop does from the given time on.
func (l *pollingLoop) countWrite(step *engine.Step, from time.Duration) {
	if from != l.countedFrom || l.counted == nil {
		l.counted, l.countedFrom, l.provenLoop = map[pollRequest][]time.Duration{}, from, false
	}
	if step.At <= from || l.provenLoop {
		return
	}
	r := requestOf(step)
	times := l.counted[r]
	times = append(times, step.At)
	for step.At-times[0] >= time.Minute {
		times = times[1:]
	}
	l.counted[r], l.provenLoop = times, len(times) > state.MaxWritesPerMinute(!r.changes)
}

// noteLease notes a renewal of a Lease. A leader gives up after about two thirds of the Lease's duration.
func (l *pollingLoop) noteLease(step *engine.Step) {
	for _, c := range step.Changes {
		if c.Ref.Kind == "Lease" && c.After != nil {
			seconds, _ := fakekit.Int(c.After.Content(), "spec", "leaseDurationSeconds")
			l.renewBy = step.At + time.Duration(seconds)*time.Second/2
		}
	}
}

// repeats reports whether the process polls, and has had a turn since the last pause.
func (l *pollingLoop) repeats() bool {
	return l.turned && l.turns >= minTurns && l.period > 0 && !l.hot
}

// restsFrom returns the time at which the latest turn is known to be over, because no gap within a turn is so long.
func (l *pollingLoop) restsFrom() time.Duration { return l.last + l.period*3/4 }

// pause pauses the process, unless the length is too short to save a turn.
func (l *pollingLoop) pause(now, length time.Duration) {
	if l.turned = false; length >= l.period*3/2 {
		l.until, l.interrupted = now+length, true
	}
}

func (l *pollingLoop) resume() { l.until = 0 }
