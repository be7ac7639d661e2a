//go:build linux

package main

import (
	"bytes"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/hack/internal/proc"
)

const (
	serverCPU    = 100 * time.Millisecond
	serverMemory = 30 << 20
)

// TestMain lets the test binary play a server, which prints a line once it has used its CPU time and memory.
func TestMain(m *testing.M) {
	if os.Getenv("TESTBENCH_SERVER") == "" {
		os.Exit(m.Run())
	}
	memory := bytes.Repeat([]byte{1}, serverMemory)
	for used := (syscall.Rusage{}); used.Utime.Nano()+used.Stime.Nano() < int64(serverCPU); {
		syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	}
	os.Stdout.WriteString("ready\n")
	time.Sleep(time.Minute)
	runtime.KeepAlive(memory)
}

func TestMeasureCountsAndEndsOrphans(t *testing.T) {
	t.Setenv("TESTBENCH_SERVER", "1")
	u, err := measure(exec.Command("sh", "-c", `("$0" & "$0" &) | head -n 2; sleep 1; exit 1`, os.Args[0]))
	if err != nil || u.cpu < 2*serverCPU || u.peak < 2*serverMemory {
		t.Errorf("want the usage of two servers, found %+v, %v", u, err)
	}
	if left := proc.Children(proc.ChildLists(os.Getpid())); len(left) > 0 {
		t.Errorf("want no process to be left, found %v", left)
	}
}
