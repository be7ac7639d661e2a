package ipc

import (
	"os"
	"syscall"
	"time"
)

// A child normally exits when its pipe closes, which one in a busy loop never notices. Where the
// system supports it, the kernel therefore kills a child whose parent has died.
var (
	// KillWithParent requests that for a new process. It is killed when the thread that started it ends.
	KillWithParent = func(*syscall.SysProcAttr) {}
	// DieWithParent requests it for this process. The request belongs to the calling thread, and
	// survives an exec by that thread only.
	DieWithParent = func() {}
)

// watchParent kills this process and its group once the parent has died. It is for systems whose kernel cannot.
func watchParent() {
	for parent := os.Getppid(); os.Getppid() == parent; {
		time.Sleep(time.Second)
	}
	_ = syscall.Kill(-os.Getpid(), syscall.SIGKILL) // fails if the process leads no group
	syscall.Exit(1)
}
