package timedwork

import (
	"iter"
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
)

// A clockCaller describes the code that reads the clock or sets a timer.
type clockCaller struct {
	// isOfUser reports that the user's code makes the call, perhaps through a thin wrapper such as metav1.Now. isDirect reports
	// that there is no wrapper.
	isOfUser, isDirect bool
	isInTestFile       bool
	// seesReading is false for a reading that the program never gets, such as that of context.WithTimeout.
	seesReading bool
	// seesCalendar reports a call of one of the calendarMethods.
	seesCalendar bool
	// measures reports a call of time.Since or time.Until.
	measures    bool
	isOfContext bool
	isAfterFunc bool
	// limitsTime reports that a timer from this call may be a time limit of the user's.
	limitsTime bool
}

// awaitsTimer reports whether the user's code waits for a timer from this call, or has chosen it as a time limit. The ticker of a
// test framework only paces its polls, and a timer that calls a function, as that of a context does, fires on time whoever has set it.
func (c clockCaller) awaitsTimer(repeats bool) bool {
	switch {
	case c.isOfContext, c.isAfterFunc:
		return false
	case repeats:
		return c.isDirect
	}
	return c.limitsTime
}

const (
	// maxWrappers is how many functions of libraries may lie between the user's line and package time or context.
	maxWrappers = 2
	// callerDepth covers the hooks, the runtime, packages time and context, the wrappers and the user's line.
	callerDepth = 16
)

// A callerCache remembers the callers of recent stacks. It is an array, because a map would allocate as it grows.
type callerCache [4096]struct {
	stack  uint64
	caller clockCaller
}

// current must be called from a hook of the runtime.
func (cache *callerCache) current() clockCaller {
	stack := stacks.StackKey(callerDepth)
	entry := &cache[(stack>>32)%uint64(len(cache))]
	if entry.stack == stack {
		return entry.caller
	}
	var pcs [callerDepth]uintptr
	depth := runtime.Callers(1, pcs[:])
	entry.stack = stack
	entry.caller = describeCaller(framesAt(pcs[:depth]))
	return entry.caller
}

// framesAt names each frame only when it is needed, because the first use of an address allocates.
func framesAt(pcs []uintptr) iter.Seq[runtime.Frame] {
	return func(yield func(runtime.Frame) bool) {
		for _, pc := range pcs {
			for _, f := range stacks.CachedFramesOf(pc) {
				if !yield(f) {
					return
				}
			}
		}
	}
}

// calendarMethods are the methods that call onCalendar. AddDate calls some of them too, but shows the program no time of day.
var calendarMethods = []string{"time.Time.Clock", "time.Time.Date", "time.Time.Day", "time.Time.Hour", "time.Time.Truncate"}

// describeCaller takes a stack that begins with the frames of the hook.
func describeCaller(stack iter.Seq[runtime.Frame]) (c clockCaller) {
	wrappers := 0
	for f := range stack {
		pkg := stacks.PackageOf(f)
		isBelowCaller := stacks.OnlySynchronizes(f) || strings.HasPrefix(pkg, "vmreplay/")
		switch {
		case isBelowCaller && wrappers == 0:
			c.measures = f.Function == "time.Since" || f.Function == "time.Until"
			c.seesReading = c.measures || f.Function == "time.Now"
			c.seesCalendar = slices.Contains(calendarMethods, f.Function)
			c.isOfContext = pkg == "context"
			c.isAfterFunc = f.Function == "time.AfterFunc"
		case stacks.IsWrittenByUser(f):
			c.isOfUser = true
			c.isDirect = wrappers == 0
			c.isInTestFile = strings.HasSuffix(f.File, "_test.go")
			c.limitsTime = c.isDirect || c.isOfContext
			return c
		case setsTimeoutOfTest(f):
			return clockCaller{limitsTime: true}
		case wrappers == maxWrappers || !stacks.InProgram(f):
			return clockCaller{}
		default:
			wrappers++
		}
	}
	return clockCaller{}
}

// setsTimeoutOfTest recognizes the time limits that test frameworks and an http.Client set for the user, and not the intervals of their polls.
func setsTimeoutOfTest(f runtime.Frame) bool {
	return stacks.HasAnyPrefix(f.Function,
		"testing.(*M).startAlarm",
		"net/http.setRequestCancel",
		"github.com/onsi/gomega/internal.(*AsyncAssertion).afterTimeout",
		"github.com/onsi/ginkgo/v2/internal.(*Suite).runNode",
		"github.com/stretchr/testify/assert.Eventually",
	)
}
