//go:build linux

package main

import (
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

// A watcher follows a process and its children through /proc.
type watcher struct {
	usage
	pid int
	// children holds the children of the last poll, each with whether it is the operator.
	children map[int]bool
	// lists are the files that name the children of each thread.
	lists []string
	polls int
}

// tick is the unit of the times in /proc.
const tick = 10 * time.Millisecond

// poll updates the usage, and reports whether the process still runs. The kernel adds a child's CPU time to
// its parent's total when the child is reaped, so an increase belongs to the children that have just gone.
func (w *watcher) poll() (running bool) {
	toolEnded := w.pollChildren()
	stat := proc.Read("/proc/%d/stat", w.pid)
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:]) // from the third field on: see proc_pid_stat(5)
	if len(fields) < 15 {
		return false
	}
	w.own = tick * time.Duration(proc.Number(fields[11])+proc.Number(fields[12]))
	increase := tick*time.Duration(proc.Number(fields[13])+proc.Number(fields[14])) - w.operator - w.tools
	if toolEnded || w.toolRuns() { // it may have ended since the children were listed
		w.tools += increase
	} else {
		w.operator += increase
	}
	if _, rest, ok := strings.Cut(proc.Read("/proc/%d/status", w.pid), "VmHWM:"); ok {
		w.peak = 1024 * proc.Number(strings.Fields(rest)[0])
	}
	return fields[0] != "Z"
}

// pollChildren updates the children, and reports whether one other than the operator has gone.
func (w *watcher) pollChildren() (toolEnded bool) {
	if w.polls++; w.polls < 100 || w.polls%10 == 0 { // threads are rarely added later
		w.lists = proc.ChildLists(w.pid)
	}
	current := map[int]bool{}
	for _, pid := range proc.Children(w.lists) {
		if isOperator, known := w.children[pid]; known {
			current[pid] = isOperator
		} else if args := strings.Split(proc.Read("/proc/%d/cmdline", pid), "\x00"); len(args) > 1 && args[1] != "try" { // else it has ended, or is still a copy of vmreplay
			if current[pid] = strings.HasPrefix(args[1], "-test.run="); current[pid] {
				w.processes, w.binary = w.processes+1, args[0]
			}
		}
	}
	for pid, isOperator := range w.children {
		if _, lives := current[pid]; !lives && !isOperator {
			toolEnded = true
		}
	}
	w.children = current
	return toolEnded
}

func (w *watcher) toolRuns() bool {
	for _, isOperator := range w.children {
		if !isOperator {
			return true
		}
	}
	return false
}
