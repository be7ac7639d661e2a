// Package proctree ends a child process together with the processes that it has started, such as the go command and
// its compilers. A process group would do that too, but would take the child away from the terminal, where it may
// have to ask for a password. The package also stops a process for a while.
//
// Only Linux lists the descendants of a process. Elsewhere the functions reach the child alone, and the terminal's
// Ctrl-C reaches the rest.
package proctree

import (
	"bytes"
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// Bind makes the context of a command kill its descendants too, and makes the command die with this process.
func Bind(cmd *exec.Cmd) {
	cmd.SysProcAttr = DiesWithParent()
	cmd.Cancel = func() error {
		if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil { // a stopped process starts no further child
			return err
		}
		killDescendants(cmd.Process.Pid)
		return cmd.Process.Kill()
	}
}

// KillChildren kills all descendants of this process.
func KillChildren() { killDescendants(os.Getpid()) }

func killDescendants(pid int) {
	for _, child := range childrenOf(pid) {
		// The signals fail only if the child has exited meanwhile.
		_ = syscall.Kill(child, syscall.SIGSTOP)
		killDescendants(child)
		_ = syscall.Kill(child, syscall.SIGKILL)
	}
}

func childrenOf(parent int) (children []int) {
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if _, its, ok := readStat("/proc/" + entry.Name() + "/stat"); ok && its == parent {
			children = append(children, pid)
		}
	}
	return children
}

// readStat reads the stat file of a process or thread; see proc(5). It reports false if that has ended.
func readStat(file string) (state byte, parent int, ok bool) {
	// The line is "PID (NAME) STATE PARENT ...", and NAME may contain spaces and parentheses.
	stat, _ := os.ReadFile(file)
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	if len(fields) < 2 {
		return 0, 0, false
	}
	parent, err := strconv.Atoi(string(fields[1]))
	return fields[0][0], parent, err == nil
}
