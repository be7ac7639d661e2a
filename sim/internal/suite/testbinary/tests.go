package testbinary

import (
	"flag"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/deadlocks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname testHook testing.vmreplayTest
var testHook func(t *testing.T, change int)

// The values of testHook's second argument.
const (
	testRuns = iota
	testPauses
)

//go:linkname timeoutHook testing.vmreplayTimeout
var timeoutHook func()

//go:linkname exitHook os.vmreplayExit
var exitHook func(code int)

//go:linkname sharingHook github.com/onsi/ginkgo/v2/internal.vmreplayOnSharing
var sharingHook func()

// installTests reports the progress of tests and specs, and the end of the process.
func installTests(h *host, beforeExit func()) {
	installProgress(h.progress)
	sharingHook = func() { h.Remark(wire.SharedSetUp, "") }
	timeoutHook = func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		h.note(wire.GuestEvent{End: &wire.End{TimedOut: true, Places: stacks.WaitingTests(), Hangs: deadlocks.HungTests(h.scopes)}})
	}
	exitHook = func(int) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		h.planner.reportFlags()
		h.divider.reportStrandedSpecs()
		h.remarkRaces()
		end := &wire.End{ByFramework: frameworkExits(stacks.Callers())}
		if place := stacks.OwnPlace(stacks.Callers()); place != "" {
			end.Places = []string{place}
		}
		h.note(wire.GuestEvent{End: end})
		beforeExit()
	}
}

// frameworkExits reports whether the caller of os.Exit in a stack is the generated main function, or the parser of package flag
// or pflag.
func frameworkExits(stack []runtime.Frame) bool {
	exit := slices.IndexFunc(stack, func(f runtime.Frame) bool { return f.Function == "os.Exit" })
	if exit < 0 || exit+1 == len(stack) {
		return false
	}
	caller := stack[exit+1].Function
	return caller == "main.main" || strings.HasSuffix(caller, "flag.(*FlagSet).Parse")
}

// installProgress calls report for each new state of a test or spec.
func installProgress(report func(wire.TestProgress)) {
	testHook = func(t *testing.T, change int) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		test := wire.TestProgress{Test: wire.Test{Kind: wire.GoTest, Name: t.Name()}, State: stateOfTest(t, change), HasSubtests: hasSubtests(t)}
		if test.State == wire.Skipped {
			test.Skip = wire.SkipOrigin{Body: startOfTest(stacks.Callers()), IsShort: isShort()}
		}
		report(test)
	}
	installSpecProgress(report)
}

// startOfTest returns the file and line at which the function of the test in a stack begins, or "". A test that skips itself is
// still on the stack when it ends.
func startOfTest(stack []runtime.Frame) string {
	runner := slices.IndexFunc(stack, stacks.RunsTest)
	if runner < 1 || stack[runner-1].Func == nil {
		return ""
	}
	body := stack[runner-1]
	file, line := body.Func.FileLine(body.Entry)
	return file + ":" + strconv.Itoa(line)
}

// isShort is testing.Short, which would panic if TestMain runs specs before it has parsed the flags.
func isShort() bool {
	short := flag.Lookup("test.short")
	return short != nil && short.Value.String() == "true"
}

func hasSubtests(t *testing.T) bool {
	field := reflect.ValueOf(t).Elem().FieldByName("hasSub")
	return field.IsValid() && !field.IsZero()
}

func stateOfTest(t *testing.T, change int) wire.TestState {
	switch {
	case change == testRuns:
		return wire.Running
	case change == testPauses:
		return wire.Paused
	case t.Failed():
		return wire.Failed
	case t.Skipped():
		return wire.Skipped
	}
	return wire.Passed
}
