//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

const envRole = "TRYBENCH_ROLE"

// TestMain lets the test binary play vmreplay, which runs a tool, the operator twice, and the tool again after a finding.
func TestMain(m *testing.M) {
	child := func(arg string) {
		cmd := exec.Command(os.Args[0], arg)
		cmd.Env = append(os.Environ(), envRole+"=child")
		cmd.Run()
		time.Sleep(40 * pollInterval)
	}
	switch os.Getenv(envRole) {
	case "child":
		for used := (syscall.Rusage{}); used.Utime.Nano()+used.Stime.Nano() < int64(childTime); {
			syscall.Getrusage(syscall.RUSAGE_SELF, &used)
		}
	case "vmreplay":
		child("list")
		child("-test.run=x")
		child("-test.run=x")
		fmt.Fprint(os.Stderr, "\n1. a finding\n")
		child("list")
	default:
		os.Exit(m.Run())
	}
}

const childTime = 200 * time.Millisecond

func TestObserveSeparatesOperatorAndTools(t *testing.T) {
	t.Setenv(envRole, "vmreplay")
	for until, tools := range map[end]time.Duration{atExit: 2 * childTime, atFinding: childTime} {
		u, err := observe(".", []string{os.Args[0], "try"}, until, 0)
		if err != nil {
			t.Fatal(err)
		}
		if !u.found || u.processes != 2 || u.binary != os.Args[0] || u.peak == 0 || u.operator.Round(childTime) != 2*childTime || u.tools.Round(childTime) != tools {
			t.Errorf("end %d: want a finding, two processes of the operator with %v, and tools with %v; found %+v", until, 2*childTime, tools, u)
		}
	}
}
