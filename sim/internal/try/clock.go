package try

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/stop"
)

// How --for is divided. Each share is a divisor: 4 means a quarter.
const (
	// upgradeShare is the most that the upgrade test gets.
	upgradeShare = 4
	// summaryShare is kept for the runs that explain the coverage, and projectShare for the user's own scenarios.
	summaryShare = 40
	projectShare = 12
)

// minCreationTime is what choosing and creating the samples gets however short --for is. Without these runs, a
// search has no verdict.
const minCreationTime = 10 * time.Second

// A clock applies --for to the sessions of one command. It counts all time except that of builds.
type clock struct {
	// limit is the value of --for; 0 means none.
	limit time.Duration
	// began is the start of the command, moved forward by the time that builds have taken.
	began time.Time
	// expired reports that the limit has cut some work short.
	expired bool
}

func newClock(limit time.Duration) *clock { return &clock{limit: limit, began: time.Now()} }

// elapsed returns the time that has counted so far.
func (c *clock) elapsed() time.Duration { return time.Since(c.began) }

// pause does work whose time does not count.
func (c *clock) pause(work func()) {
	from := time.Now()
	work()
	c.began = c.began.Add(time.Since(from))
}

// creationEnd returns when the creation of the samples must end, in a search that ends at end.
func (c *clock) creationEnd(end time.Duration) time.Duration {
	return max(end, end-c.limit+minCreationTime)
}

// until does work with the sessions' contexts ending when the clock shows end. It reports whether that cut the work short.
// The sessions run one at a time, and share one context.
func (c *clock) until(end time.Duration, work func(), sessions ...*session) (cut bool) {
	if c.limit == 0 {
		work()
		return false
	}
	unlimited := sessions[0].ctx
	ctx, release := stop.At(unlimited, c.began.Add(end), stop.Grace(c.limit))
	defer release()
	for _, s := range sessions {
		s.ctx = ctx
	}
	work()
	for _, s := range sessions {
		s.ctx = unlimited
	}
	cut = ctx.Err() != nil && unlimited.Err() == nil
	c.expired = c.expired || cut
	return cut
}

// build builds the session's programs while the clock is paused. An error is kept for the first run, which reports it.
func (s *session) build() {
	if s.clock.limit == 0 || s.choices.err != nil {
		return
	}
	s.clock.pause(func() {
		for _, sc := range s.creations() {
			p, retry, err := s.planScenario(sc)
			for retry && err == nil { // a companion does not compile, and was dropped
				if err = s.writeInputs(); err == nil {
					p, retry, err = s.planScenario(sc)
				}
			}
			if s.choices.err = err; p != nil {
				p.Close()
			}
			if p != nil || err != nil {
				return
			}
		}
	})
}
