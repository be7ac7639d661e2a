//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

// usage is what a command has used, with all its descendants.
type usage struct {
	wall, cpu time.Duration
	// peak is the largest sum of resident sizes, in bytes. A shared page counts once for each process.
	peak int64
}

func (u usage) figures() string {
	return fmt.Sprintf("%.1f, %.1f, %d", u.wall.Seconds(), u.cpu.Seconds(), u.peak/1e6)
}

const (
	sampleInterval = 200 * time.Millisecond
	// setChildSubreaper is the option of prctl(2) with which a process adopts its orphaned descendants.
	setChildSubreaper = 36
)

// measure runs a command, whatever its exit code. The caller must have no other child process.
func measure(cmd *exec.Cmd) (u usage, _ error) {
	_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0)
	if errno != 0 {
		return u, os.NewSyscallError("prctl", errno)
	}
	cpuBefore := cpuOfChildren()
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return u, err
	}
	ended := make(chan struct{})
	peak := make(chan int64)
	go func() { peak <- samplePeak(ended) }()
	err := cmd.Wait()
	u.wall = time.Since(began)
	close(ended)
	u.peak = <-peak
	endOrphans()
	u.cpu = cpuOfChildren() - cpuBefore
	if errors.As(err, new(*exec.ExitError)) {
		return u, nil
	}
	return u, err
}

func samplePeak(ended <-chan struct{}) (peak int64) {
	// The first samples are closer together, so that a short command has several.
	for wait := sampleInterval / 10; ; wait = min(wait*11/10, sampleInterval) {
		select {
		case <-ended:
			return peak
		case <-time.After(wait):
			peak = max(peak, proc.ResidentBelow(os.Getpid()))
		}
	}
}

// endOrphans kills and reaps what a command has left behind, such as the kube-apiserver of a suite that panicked.
// Their CPU time then counts, and they do not slow down the next command.
func endOrphans() {
	for {
		orphans := proc.Children(proc.ChildLists(os.Getpid()))
		if len(orphans) == 0 {
			return
		}
		_ = syscall.Kill(orphans[0], syscall.SIGKILL)
		_, _ = syscall.Wait4(orphans[0], nil, 0, nil) // after an error, the process is listed again
	}
}

// cpuOfChildren returns the CPU time of all descendants that have been reaped.
func cpuOfChildren() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_CHILDREN, &used) // the arguments are valid
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
