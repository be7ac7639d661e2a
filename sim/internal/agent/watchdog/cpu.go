package watchdog

import (
	"syscall"
	"time"
)

// CPUTime returns the CPU time that this process has used.
func CPUTime() time.Duration {
	var used syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &used) != nil {
		return 0 // the watchdog then counts real time
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// CPUTimeOf returns the CPU time of another process. Where the system does not provide it, the
// result is 0 and the watchdog counts real time.
var CPUTimeOf = func(pid int) time.Duration { return 0 }
