package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var processCopies = &patch.Patch{
	Name:      "process-copies",
	Purpose:   "lets a process fork, so that the runs of a program share the initialization of its packages",
	Necessity: patch.SavesTime,
	Adds: added(
		"runtime/vmreplay_fork_linux.go",
		"runtime/cgo/vmreplay_fork_linux.go",
		"runtime/cgo/gcc_vmreplay_fork_linux.c",
	),
}
