package testbinary

import (
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// These hooks report whether a stack is that of a goroutine of the simulation, which a check for leaks must ignore.

//go:linkname goleakHook go.uber.org/goleak.vmreplayOwns
var goleakHook func(stack string) bool

//go:linkname gleakHook github.com/onsi/gomega/gleak/goroutine.vmreplayOwns
var gleakHook func(stack string) bool

// installLeakChecks returns a function that reports whether the suite has looked for leaked goroutines.
func installLeakChecks() (wereUsed func() bool) {
	used := false
	goleakHook = func(stack string) bool {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		used = true
		return isOfSimulation(stack)
	}
	gleakHook = goleakHook
	return func() bool { return used }
}

func isOfSimulation(stack string) bool {
	return strings.Contains(stack, "created by vmreplay/") ||
		strings.Contains(stack, "vmreplay/testbinary.Main(") ||
		strings.Contains(stack, "vmreplay/agent/bubble.(*run).root(")
}
