package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var pipeWaits = &patch.Patch{
	Name:      "pipe-waits",
	Purpose:   "lets a suite's other goroutines run while one waits for a pipe, its deadline or a started program",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("internal/poll/fd_poll_runtime.go", "pollDesc.wait").Prepend(`
			if pd.runtimeCtx != 0 && vmreplayWait != nil && vmreplayWait() {
				return pd.prepare(mode, isFile)
			}`),
		patch.Func("internal/poll/fd_poll_runtime.go", "pollDesc.evict").Prepend(`defer used(-1)`),
		patch.Func("internal/poll/fd_unix.go", "FD.destroy").Prepend(`defer used(-1)`),
		patch.Func("internal/poll/fd_unix.go", "ignoringEINTRIO").Statement("n, err := fn(").After(`
			if n > 0 {
				used(fd)
			}`),
		patch.Struct("internal/poll/fd_unix.go", "FD").AddFields(`deadlines deadlineTimers`),
		patch.Func("internal/poll/fd_poll_runtime.go", "setDeadlineImpl").Statement("runtime_pollSetDeadline(").After(`
			if vmreplayDeadline != nil {
				vmreplayDeadline(&fd.deadlines, d, mode, fd.setPollDeadline)
			}`),
		patch.Func("os/exec.go", "Process.Wait").Prepend(`
			defer countChange()
			if vmreplayWait != nil {
				return vmreplayWait(p.Pid, p.wait)
			}`),
	},
	Adds: added("internal/poll/vmreplay.go"),
}
