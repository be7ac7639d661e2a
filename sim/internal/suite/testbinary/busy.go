package testbinary

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onBusy runtime.vmreplayOnBusy
var onBusy func(points int) time.Duration

// onFileWait is called when a read or write of a pipe would block, and returns true when it should be tried again.
//
//go:linkname onFileWait internal/poll.vmreplayWait
var onFileWait func() bool

// Code takes no virtual time, so goroutines that lock, send or select without end would stop the clock. They may be waiting
// for a timer, as the workers of a stress test do. Sustained work therefore takes about as long as on a fast machine.
const (
	// pointCost is the time for a synchronization point and the code around it.
	pointCost = 100 * time.Nanosecond
	// freeWork is how far the work may be ahead of the clock. Most tests never get that far.
	freeWork = 10 * time.Millisecond
	// With wire.CostlierCPU, the cost doubles after each doublingPoints without a rest, so that an endless loop soon reaches
	// the test's timeout.
	doublingPoints = 5_000_000
	maxDoublings   = 10
	// A probe waits for many minutes, which an endless loop would fill with at least as much real time. So after
	// maxPointsInProbe without a rest, work stops the clock, and the watchdog ends the run unless the work ends first.
	maxPointsInProbe = 500_000
)

// Two goroutines that copy through a pipe without end pass no synchronization point, but they take turns to wait for the pipe.
const (
	// transferCost is the time to fill or to drain a pipe.
	transferCost = 50 * time.Microsecond
	// freeTransfers is how far those transfers may be ahead of the clock. It is enough for hundreds of megabytes.
	freeTransfers = 500 * time.Millisecond
)

// A workload is the work that all goroutines of a suite have done since they last rested.
type workload struct {
	shortcuts *journal.ShortcutPolicy
	points    int
	// doneAt is the time at which one processor would have finished that work.
	doneAt time.Duration
	// transferredAt is the like for the transfers through pipes.
	transferredAt time.Duration
	// isInProbe reports that a probe holds the test.
	isInProbe bool
}

// progressInterval is the virtual time after which busy goroutines tell the watchdog that they have not stopped the clock.
const progressInterval = 20 * time.Millisecond

// installWorkload must follow machine.InstallPrograms, whose wait for a pipe it calls.
func installWorkload(allowed *journal.ShortcutPolicy, elapsed func() time.Duration, reportProgress func()) *workload {
	w := &workload{shortcuts: allowed}
	var reported time.Duration
	announce := func(sleep time.Duration) time.Duration {
		if now := elapsed(); sleep > 0 && now-reported > progressInterval {
			reported = now
			reportProgress()
		}
		return sleep
	}
	onBusy = func(points int) time.Duration { return announce(w.add(points, elapsed())) }
	wait := onFileWait
	onFileWait = func() bool {
		if patched.Goroutine() == 0 {
			return wait()
		}
		patched.EnterSimulator()
		sleep := announce(w.addTransfer(elapsed()))
		time.Sleep(sleep)
		patched.LeaveSimulator()
		return sleep > 0 || wait() // the pipe may have become ready during the sleep
	}
	return w
}

// addTransfer returns how long a goroutine that has filled or drained a pipe must sleep.
func (w *workload) addTransfer(now time.Duration) time.Duration {
	w.transferredAt = max(w.transferredAt, now) + transferCost
	return max(w.transferredAt-now-freeTransfers, 0)
}

// restart returns to the lowest cost, because a suite that goes on to another test is not in an endless loop.
func (w *workload) restart() { w.points = 0 }

// add returns how long the goroutine that has passed some more points must sleep.
func (w *workload) add(points int, now time.Duration) time.Duration {
	if w.doneAt < now {
		w.points = 0
		w.doneAt = now
	}
	w.points += points
	w.doneAt += time.Duration(points) * w.costOfPoint()
	return max(w.doneAt-now-freeWork, 0)
}

func (w *workload) costOfPoint() time.Duration {
	if w.isInProbe && w.points >= maxPointsInProbe {
		return 0
	}
	if w.points < doublingPoints {
		return pointCost
	}
	mayDouble := w.shortcuts.Take(wire.CostlierCPU)
	if !mayDouble {
		return pointCost
	}
	return pointCost << min(w.points/doublingPoints, maxDoublings)
}
