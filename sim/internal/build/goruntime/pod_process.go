package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var podProcess = &patch.Patch{
	Name:      "pod-process",
	Purpose:   "gives a main function the arguments and the host name of its pod, and intercepts its output, its exit and the programs that it starts",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.File("os/proc.go").Replace(`Args = runtime_args()`, `Args = podArguments(runtime_args())`),
		// Package testing parses the arguments that podArguments has hidden from the program.
		patch.Func("testing/testing.go", "M.Run").Statement("if !flag.Parsed()").Before(`parseTestFlags()`),
		patch.Func("os/sys.go", "Hostname").Prepend(`
			if name := Getenv("VMREPLAY_HOSTNAME"); name != "" {
				return name, nil
			}
			if vmreplayMounted != nil || vmreplayPath != nil {
				return "pod", nil
			}`),
		patch.Func("os/file.go", "File.Write").Prepend(`
			if vmreplayPrint != nil && (f == Stdout || f == Stderr) {
				vmreplayPrint(b)
				return len(b), nil
			}`),
		patch.Func("os/proc.go", "Exit").Prepend(`
			if vmreplayExit != nil {
				vmreplayExit(code)
			}`),
		patch.Func("os/exec.go", "Process.Signal").Prepend(`
			if vmreplaySignal != nil {
				if err := vmreplaySignal(p.Pid); err != nil {
					return err
				}
			}`),
		patch.Func("syscall/env_unix.go", "Getenv").Prepend(`
			if vmreplayGetenv != nil {
				vmreplayGetenv(key)
			}`),
		patch.Func("syscall/exec_unix.go", "Exec").Prepend(`
			if vmreplayExec != nil {
				if err := vmreplayExec(argv0); err != nil {
					return err
				}
			}`),
		patch.Func("syscall/exec_unix.go", "forkExec").Rename("hostForkExec"),
		// The real Notify starts a goroutine that never counts as blocked.
		patch.Func("os/signal/signal.go", "Notify").Statement("if c == nil").After(`
			if vmreplayNoSignals {
				return
			}`),
		// Reset and Stop would start or wake the goroutine of the runtime that keeps the signal mask, which is in no bubble.
		patch.Func("os/signal/signal_unix.go", "disableSignal").Prepend(`
			if vmreplayNoSignals {
				return
			}`),
	},
	Adds: added(
		"os/vmreplay_args.go",
		"os/signal/vmreplay.go",
		"syscall/vmreplay.go",
	),
}
