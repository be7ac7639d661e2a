package ipc

import "syscall"

func init() {
	KillWithParent = func(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGKILL }
	DieWithParent = func() {
		_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0) // fails only for an invalid signal
	}
}
