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

// futileAfter is how long an Eventually polls at its own rate while no object changes.
const futileAfter = 2 * time.Second

// installPolling implements wire.RarePolls. Most runs of a shrinker fail, and would spend most of their CPU time on polling
// until the limit. The caller reports each change to the result, which restores the usual interval. One poll always comes
// just before the limit.
func installPolling(allowed *journal.ShortcutPolicy) (changed func()) {
	var lastChange time.Time
	var slowed []func()
	observe := onPoll // from InstallLoops
	onPoll = func(began time.Time, limit, interval time.Duration) <-chan time.Time {
		observe(began, limit, interval)
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if patched.Goroutine() == 0 {
			return nil
		}
		waited := time.Since(began)
		quiet := min(waited, time.Since(lastChange))
		longer := min(quiet/4, limit-waited-max(interval, 10*patched.TimerResolution))
		if quiet < futileAfter || longer <= interval {
			return nil
		}
		mayWait := allowed.Take(wire.RarePolls)
		if !mayWait {
			return nil
		}
		timer, due := time.NewTimer(longer), time.Now().Add(longer)
		slowed = append(slowed, func() {
			if time.Until(due) > interval {
				timer.Reset(interval / 2) // the mean wait of an unchanged Eventually
			}
		})
		return timer.C
	}
	return func() {
		for _, hurry := range slowed {
			hurry()
		}
		lastChange, slowed = time.Now(), nil
	}
}
