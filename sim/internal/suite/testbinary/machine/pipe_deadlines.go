package machine

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// deadlineHook is called when Go's poller has got a deadline for a pipe or another real file, in nanoseconds from now or 0 for
// none. timers belongs to that file, and set gives the poller another deadline.
//
//go:linkname deadlineHook internal/poll.vmreplayDeadline
var deadlineHook func(timers *[2]*time.Timer, deadline int64, mode int, set func(deadline int64, mode int))

// The values of deadlineHook's mode. Their sum stands for both.
var deadlineModes = [2]int{'r', 'w'}

// Two values of a deadline.
const (
	noDeadline     = 0
	passedDeadline = -1
)

// installPipeDeadlines makes the deadlines of real files pass by the suite's clock.
func installPipeDeadlines(m *machine) {
	deadlineHook = func(timers *[2]*time.Timer, deadline int64, mode int, set func(int64, int)) {
		if patched.Goroutine() == 0 {
			return
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		// While a program runs, the suite's clock may stand still, so the deadline passes in real time too.
		if deadline > 0 && m.running == 0 {
			set(noDeadline, mode)
		}
		for i, own := range deadlineModes {
			if mode != own && mode != deadlineModes[0]+deadlineModes[1] {
				continue
			}
			if timers[i] != nil {
				timers[i].Stop()
				timers[i] = nil
			}
			if deadline <= 0 {
				continue
			}
			var timer *time.Timer
			timer = time.AfterFunc(time.Duration(deadline), func() {
				patched.EnterSimulator()
				defer patched.LeaveSimulator()
				if timers[i] == timer { // another goroutine may have set a new deadline since the timer fired
					set(passedDeadline, own)
					usedHook(-1)
				}
			})
			timers[i] = timer
		}
		if deadline < 0 {
			usedHook(-1) // a goroutine that waits for the file tries again
		}
	}
}
