package testbinary

import (
	"fmt"
	"runtime"
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname onCrash runtime.vmreplayOnCrash
var onCrash func(kind string, value any)

// installCrashes makes a panic or a fatal error the failure of the test that its goroutine works for.
func installCrashes(h *host) {
	onCrash = func(kind string, value any) {
		test := h.scopes.Current()
		if test == nil {
			return
		}
		failure := failureAt(stacks.PlaceOfStack(belowFirstPanic(stacks.Callers())), fmt.Sprintf("%s: %v", kind, value))
		failure.IsCrash = true
		h.reportLastFailure(test, failure)
	}
}

// belowFirstPanic leaves out the deferred functions that have recovered a panic and raised it again, as package testing and
// HandleCrash do.
func belowFirstPanic(stack []runtime.Frame) []runtime.Frame {
	for i, f := range slices.Backward(stack) {
		if f.Function == "runtime.gopanic" || f.Function == "runtime.reportCrash" {
			return stack[i+1:]
		}
	}
	return stack
}

func failureAt(p wire.GoroutinePlace, message string) *wire.FailedAssertion {
	line := p.Line()
	return &wire.FailedAssertion{
		Message: shortened(message, maxMessage),
		Place:   wire.StackLine{File: line.File, Line: line.Line},
		Stack:   p.Stack,
	}
}

// reportLastFailure reports a failure with which the process ends. No other goroutine runs meanwhile.
func (h *host) reportLastFailure(test *testscope.StartedTest, f *wire.FailedAssertion) {
	h.stalls.End(test)
	h.addQueues(f)
	h.journal.Write(wire.JournalEntry{Test: test.Test, LastFailure: f})
}
