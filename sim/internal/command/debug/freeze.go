package debug

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// freezeTimeout bounds the wait for a thread that is blocked in the kernel, and so cannot stop.
const freezeTimeout = 10 * time.Second

// freeze stops all threads of a process, and returns the function that lets them run again.
//
// On Linux, Delve lists a process's threads once and then attaches to each. A thread that starts in between is not traced,
// and kills the process with SIGTRAP when it reaches a breakpoint. The Go runtime starts threads even while the program
// waits, so the process must stand still until Delve has attached. Other systems stop all threads at once.
func freeze(pid int) (thaw func()) {
	if len(threadStates(pid)) == 0 {
		return func() {}
	}
	_ = syscall.Kill(pid, syscall.SIGSTOP) // Delve reports a process that has ended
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
		stat, _ := os.ReadFile(file) // a thread that has ended has no state
		if afterName := bytes.TrimSpace(stat[bytes.LastIndexByte(stat, ')')+1:]); len(afterName) > 0 {
			states = append(states, afterName[0])
		}
	}
	return states
}
