package queues

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const (
	// maxPause is the longest pause between two passes of a loop. Tests usually poll no faster.
	maxPause = 250 * time.Millisecond
	// pausedShare is the share of an Eventually's limit after which loops get no pauses, because the test may wait for the end of one.
	pausedShare = 0.25
	// longestJob is how many passes in a row a loop can make in that way. A longer loop counts as endless.
	longestJob = 2000
	// pollTime is the time that one poll of an Eventually is expected to take at most.
	pollTime = 50 * time.Millisecond
)

// An eventually is a waiting assertion of Gomega.
type eventually struct {
	began time.Time
	limit time.Duration
	// expires is the TimerTime at which the assertion counts as ended, unless it has polled again.
	expires int64
}

func (e eventually) hasEnded() bool { return patched.TimerTime() > e.expires }

func (e eventually) isUrgent() bool {
	waitedAfterPause := time.Since(e.began) + maxPause
	return !e.hasEnded() && waitedAfterPause.Seconds() > pausedShare*e.limit.Seconds()
}

// deservesPause reports whether a key loops, and no test is likely to wait for the end of that loop.
func (l *LoopWatch) deservesPause(s *streak) bool {
	isLong := s.repeats >= loopLength
	if !isLong && !s.cycle.isRunning() {
		return false
	}
	isLongCycle := isLong && s.cycle.isRunning()
	isEndless := isLongCycle || s.repeats >= longestJob
	return isEndless || !slices.ContainsFunc(l.assertions, eventually.isUrgent)
}

// pause implements wire.PausedLoop. It blocks a worker, but only briefly if a test has just written, because the next passes
// may have work to do.
func (l *LoopWatch) pause(q *queue) {
	isAllowed := l.shortcuts.Take(wire.PausedLoop)
	if !isAllowed {
		return
	}
	if q.resume == nil {
		q.resume = make(chan struct{})
		l.pausing = append(l.pausing, q)
	}
	select {
	case <-q.resume:
	case <-time.After(min(maxPause, time.Since(l.testWrote))):
	}
}

func (q *queue) endPauses() {
	if q.resume != nil {
		close(q.resume)
		q.resume = nil
	}
}

func (l *LoopWatch) endPauses() {
	for _, q := range l.pausing {
		q.endPauses()
	}
	l.pausing = nil
}

// observePoll is an onPoll that keeps the interval. It does not read the clock, which would tick in suites without a loop too.
func (l *LoopWatch) observePoll(began time.Time, limit, interval time.Duration) <-chan time.Time {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if patched.Goroutine() == 0 {
		return nil
	}
	expires := patched.TimerTime() + int64(interval+pollTime)
	l.assertions = slices.DeleteFunc(l.assertions, func(e eventually) bool { return e.hasEnded() || e.began.Equal(began) })
	l.assertions = append(l.assertions, eventually{began: began, limit: limit, expires: expires})
	return nil
}

// forgetCycles is called when a test has changed or deleted an object, which may end the cycles that write to it.
func (l *LoopWatch) forgetCycles(path string) {
	var kept []*streak
	for _, s := range l.cycling {
		if strings.TrimSuffix(s.path, "/status") == strings.TrimSuffix(path, "/status") {
			s.cycle = cycle{}
		} else if s.cycle.isFound() {
			kept = append(kept, s)
		}
	}
	l.cycling = kept
}
