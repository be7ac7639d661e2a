package proctree

import (
	"fmt"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// freezeTimeout bounds the wait for a thread that is blocked in the kernel, and so cannot stop.
const freezeTimeout = 10 * time.Second

// Freeze stops all threads of a process, and returns the function that lets them run again. It does nothing on a system
// without /proc.
func Freeze(pid int) (thaw func()) {
	if len(threadStates(pid)) == 0 {
		return func() {}
	}
	_ = syscall.Kill(pid, syscall.SIGSTOP) // fails only if the process has ended
	mayRun := func(state byte) bool { return state != 'T' && state != 'Z' }
	for start := time.Now(); slices.ContainsFunc(threadStates(pid), mayRun) && time.Since(start) < freezeTimeout; {
		time.Sleep(time.Millisecond)
	}
	return func() { _ = syscall.Kill(pid, syscall.SIGCONT) }
}

// threadStates returns the state of each thread of a process as a letter of proc(5), such as T for a stopped one.
// It returns none on a system without /proc.
func threadStates(pid int) (states []byte) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	for _, file := range files {
		if state, _, ok := readStat(file); ok {
			states = append(states, state)
		}
	}
	return states
}
