package bubble

import (
	"os"
	"syscall"
)

func init() { // with Yama, which most distributions enable, only ancestors may attach by default
	allowDebugger = func() {
		const setPtracer = 0x59616d61 // PR_SET_PTRACER; it covers the descendants of the given process
		ptracer := uintptr(os.Getppid())
		if ptracer == 0 { // the parent is outside the PID namespace
			ptracer = ^uintptr(0) // PR_SET_PTRACER_ANY
		}
		// The call fails if the kernel has no Yama, and then it is not needed.
		_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, setPtracer, ptracer, 0)
	}
}
