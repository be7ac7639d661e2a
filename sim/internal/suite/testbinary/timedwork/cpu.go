package timedwork

import (
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/watchdog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
)

// How old a value of the CPU's clock may be. That clock needs a system call, which would slow down a loop that reads the time.
const (
	readingPrecision = 10 * time.Microsecond
	timerPrecision   = 500 * time.Microsecond
)

// A cpuClock gives the CPU time of the process, which unlike real time does not grow on a busy machine. It adds the time of slow
// programs, during which the suite's clock may stand still too.
type cpuClock struct {
	used time.Duration
	// readAt is the real time of that value.
	readAt time.Duration
}

func (c *cpuClock) read(precision time.Duration) time.Duration {
	var wall syscall.Timeval
	_ = syscall.Gettimeofday(&wall) // fails only for a bad pointer
	now := time.Duration(wall.Nano())
	if (now - c.readAt).Abs() >= precision {
		c.used = watchdog.CPUTime()
		c.readAt = now
	}
	return c.used + machine.ProgramTime()
}
