package campaign

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
)

// How --for is divided. Each share is a divisor: 4 means a quarter.
const (
	// UpgradeShare is the most that the preparation of an earlier revision may take, and what diff keeps for the upgrade test.
	UpgradeShare = 4
	// SummaryShare is kept for the runs that explain the coverage, and ProjectShare for the user's own scenarios.
	SummaryShare = 40
	ProjectShare = 12
)

// MinCreationTime is what choosing and creating the samples gets however short --for is. Without these runs, a
// search has no verdict.
const MinCreationTime = 10 * time.Second

// A Clock applies --for to all the work of one command, on every revision. It counts all time except that of builds.
type Clock struct {
	// Limit is the value of --for; 0 means none.
	Limit time.Duration
	// Expired reports that the limit has cut some work short.
	Expired bool
	// Preparation is the time that had counted when the samples were chosen and created.
	Preparation time.Duration

	// began is the start of the command, moved forward by the time that builds have taken.
	began time.Time
}

// NewClock starts a clock.
func NewClock(limit time.Duration) *Clock { return &Clock{Limit: limit, began: time.Now()} }

// Elapsed returns the time that has counted so far.
func (c *Clock) Elapsed() time.Duration { return time.Since(c.began) }

// Pause does work whose time does not count.
func (c *Clock) Pause(work func()) {
	from := time.Now()
	work()
	c.began = c.began.Add(time.Since(from))
}

// CreationEnd returns when the creation of the samples must end, in a search that ends at end.
func (c *Clock) CreationEnd(end time.Duration) time.Duration {
	return max(end, end-c.Limit+MinCreationTime)
}

// Until does work, and interrupts the scopes when the clock shows end. It reports whether that cut the work short.
// All scopes must have the same context.
func (c *Clock) Until(end time.Duration, work func(), scopes ...*stop.Scope) (cut bool) {
	if c.Limit == 0 {
		work()
		return false
	}
	unlimited := scopes[0].Context()
	ctx, release := stop.At(unlimited, c.began.Add(end), stop.Grace(c.Limit))
	defer release()
	for _, scope := range scopes {
		leave := scope.Enter(ctx)
		defer leave()
	}
	work()
	cut = ctx.Err() != nil && unlimited.Err() == nil
	c.Expired = c.Expired || cut
	return cut
}
