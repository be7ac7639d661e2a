package lockstep

import "syscall"

// A child normally exits when its pipe closes, which one in a busy loop never notices. Where the
// system supports it, the kernel therefore kills a child whose parent has died.
var (
	// killWithParent requests that for a new process. It is killed when the thread that started it ends.
	killWithParent = func(*syscall.SysProcAttr) {}
	// dieWithParent requests it for this process. The request belongs to the calling thread, and
	// survives an exec by that thread only.
	dieWithParent = func() {}
)
