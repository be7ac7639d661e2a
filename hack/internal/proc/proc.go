//go:build linux

// Package proc lets the benchmarks observe processes from outside, through /proc.
package proc

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Read returns the beginning of a file, or "" if its process has gone.
func Read(format string, args ...any) string {
	fd, err := syscall.Open(fmt.Sprintf(format, args...), syscall.O_RDONLY|syscall.O_CLOEXEC, 0) // a third of the system calls of os.ReadFile
	if err != nil {
		return ""
	}
	defer syscall.Close(fd)
	var text [2048]byte
	n, _ := syscall.Read(fd, text[:])
	return string(text[:max(n, 0)])
}

// Number parses a text that is known to be a number, such as a field that the kernel has written.
func Number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// ChildLists returns the files that name the children of each thread of a process.
func ChildLists(pid int) (lists []string) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid)) // the pattern is valid
	for _, thread := range threads {
		lists = append(lists, thread+"/children")
	}
	return lists
}

// Children returns the processes that the files of ChildLists name.
func Children(lists []string) (pids []int) {
	for _, list := range lists {
		for _, field := range strings.Fields(Read("%s", list)) {
			pids = append(pids, int(Number(field)))
		}
	}
	return pids
}

// ResidentBelow returns the sum of the resident sizes of all descendants of a process, in bytes.
func ResidentBelow(pid int) (size int64) {
	for _, child := range Children(ChildLists(pid)) {
		if fields := strings.Fields(Read("/proc/%d/statm", child)); len(fields) > 1 {
			size += Number(fields[1]) * int64(os.Getpagesize())
		}
		size += ResidentBelow(child)
	}
	return size
}

// UntunedEnv returns the environment without the variables that tune Go's runtime, so that a program is measured with its own settings.
func UntunedEnv() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return name == "GOGC" || name == "GOMEMLIMIT" || name == "GOMAXPROCS"
	})
}
