package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// The hooks of signalDelivery are nil unless package suite/testbinary sets them.
var signalDelivery = &patch.Patch{
	Name:      "signal-delivery",
	Purpose:   "lets a suite see the signals that it sends, and deliver those that it gets inside its bubble",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("os/signal/signal.go", "Notify").Rename("stockNotify"),
		patch.Func("os/signal/signal.go", "Stop").Rename("stockStop"),
		patch.Func("os/signal/signal.go", "cancel").Rename("stockCancel"),
		patch.Func("os/signal/signal.go", "process").Rename("stockProcess"),
		patch.Func("os/signal/signal_unix.go", "disableSignal").Prepend(`
			if vmreplayKeeps != nil && vmreplayKeeps(syscall.Signal(sig)) {
				return
			}`),
		// On Linux, this method sends through a descriptor of the process, and not with kill(2).
		patch.Func("os/exec.go", "Process.Signal").Prepend(`
			if number, isNumber := sig.(syscall.Signal); isNumber && vmreplayKill != nil {
				return vmreplayKill(p.Pid, number, func() error { return p.signal(sig) })
			}`),
		// golang.org/x/sys/unix passes through this function too.
		patch.Func("syscall/syscall_linux.go", "RawSyscall").Prepend(`
			if (trap == SYS_KILL || trap == SYS_TGKILL) && vmreplayKill != nil {
				return killThroughHook(trap, a1, a2, a3)
			}`),
		// Between fork and exec, no hook may run.
		patch.Func("syscall/exec_linux.go", "forkAndExecInChild1").
			Replace(`RawSyscall(SYS_KILL, pid, uintptr(sys.Pdeathsig), 0)`, `RawSyscall6(SYS_KILL, pid, uintptr(sys.Pdeathsig), 0, 0, 0, 0)`),
		patch.Func("syscall/syscall_darwin.go", "Kill").Prepend(`
			if vmreplayKill != nil {
				return vmreplayKill(pid, signum, func() error { return kill(pid, int(signum), 1) })
			}`),
	},
	Adds: added(
		"os/vmreplay_kill.go",
		"os/signal/vmreplay_delivery.go",
		"syscall/vmreplay_kill.go",
		"syscall/vmreplay_kill_linux.go",
	),
}
