package watchdog

import (
	"syscall"
	"time"
	"unsafe"
)

func init() { // only Linux can read another process's CPU clock
	CPUTimeOf = func(pid int) time.Duration {
		// The CPU clock of all threads of a process: see clock_getcpuclockid(3).
		clock, now := ^pid<<3|2, syscall.Timespec{}
		if _, _, errno := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&now)), 0); errno != 0 {
			return 0
		}
		return time.Duration(now.Nano())
	}
}
