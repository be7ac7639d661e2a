package proctree

import "syscall"

// DiesWithParent returns the attributes of a process that the kernel kills when the thread that has started it ends. Go
// ends a thread only if a goroutine exits while it is locked to one, which none in vmreplay does.
func DiesWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
