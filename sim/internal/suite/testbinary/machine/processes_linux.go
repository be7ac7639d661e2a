package machine

import "syscall"

// becomeSubreaper makes the orphans among the descendants of this process its children.
func becomeSubreaper() {
	const prSetChildSubreaper = 36
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, prSetChildSubreaper, 1, 0) // after a failure, the clock waits for no orphan
}

// yieldProcessor lets another thread run. The caller keeps its turn in the bubble.
func yieldProcessor() {
	_, _, _ = syscall.RawSyscall(syscall.SYS_SCHED_YIELD, 0, 0, 0) // always succeeds
}
