package queues

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// onPoll may return a channel that replaces the next interval of an Eventually.
//
//go:linkname onPoll github.com/onsi/gomega/internal.vmreplayOnPoll
var onPoll func(began time.Time, limit, interval time.Duration) <-chan time.Time

// onConsistentPoll is the same for a Consistently.
//
//go:linkname onConsistentPoll github.com/onsi/gomega/internal.vmreplayOnConsistentPoll
var onConsistentPoll func(began time.Time, limit, interval time.Duration) <-chan time.Time

const (
	// futileAfter is how long an Eventually polls at its own rate while no object changes. It is longer than most delays of a search,
	// because a late poll would also delay the test's next step.
	futileAfter = 2 * time.Second
	// futilePolls is for how many polls a Consistently keeps its rate while no object changes. It ends at its limit in any case.
	futilePolls = 10
)

// rarePolls implements wire.RarePolls. A Consistently that holds, and an Eventually that fails, would otherwise spend most of a run's
// CPU time on reading the same state until their limits.
type rarePolls struct {
	allowed    *journal.ShortcutPolicy
	lastChange time.Time
	// slowed holds a function for each long interval since the last change, which shortens that interval again.
	slowed []func()
}

// installPolling returns the function to which the caller reports each change of an object.
func installPolling(allowed *journal.ShortcutPolicy) (changed func()) {
	polls := &rarePolls{allowed: allowed}
	observe := onPoll // from InstallLoops
	onPoll = func(began time.Time, limit, interval time.Duration) <-chan time.Time {
		observe(began, limit, interval)
		return polls.next(began, limit, interval, futileAfter)
	}
	onConsistentPoll = func(began time.Time, limit, interval time.Duration) <-chan time.Time {
		return polls.next(began, limit, interval, futilePolls*interval)
	}
	return polls.noteChange
}

// next returns the channel of a later poll if no object has changed for some time, or nil. One poll always comes just before the limit.
func (p *rarePolls) next(began time.Time, limit, interval, patience time.Duration) <-chan time.Time {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if patched.Goroutine() == 0 {
		return nil
	}
	waited := time.Since(began)
	quiet := min(waited, time.Since(p.lastChange))
	longer := min(quiet/4, limit-waited-max(interval, 10*patched.TimerResolution))
	if quiet < patience || longer <= interval {
		return nil
	}
	mayWait := p.allowed.Take(wire.RarePolls)
	if !mayWait {
		return nil
	}
	timer := time.NewTimer(longer)
	due := time.Now().Add(longer)
	p.slowed = append(p.slowed, func() {
		if time.Until(due) > interval {
			timer.Reset(interval / 2) // the mean wait at the usual rate
		}
	})
	return timer.C
}

// noteChange restores the usual interval of each assertion.
func (p *rarePolls) noteChange() {
	for _, hurry := range p.slowed {
		hurry()
	}
	p.lastChange = time.Now()
	p.slowed = nil
}
