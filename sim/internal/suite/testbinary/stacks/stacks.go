// Package stacks reads call stacks, and tells the frames of the user's module from those of tests, libraries and the runtime.
package stacks

import (
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxDepth is the most frames that Callers returns.
const maxDepth = 256

// Callers returns the caller's stack, innermost frame first.
func Callers() []runtime.Frame {
	var pcs [maxDepth]uintptr
	return FramesOf(pcs[:runtime.Callers(2, pcs[:])])
}

// FramesOf returns the frames at some addresses, innermost first.
func FramesOf(pcs []uintptr) (all []runtime.Frame) {
	for frames, more := runtime.CallersFrames(pcs), len(pcs) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function != "runtime.startLate" { // a stall must not change whom a goroutine works for
			all = append(all, f)
		}
	}
	return all
}

// OwnModule returns the path of the user's module, or "".
var OwnModule = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
})

// OwnPlace returns the file and line of the innermost frame in the user's module, or "".
func OwnPlace(stack []runtime.Frame) string {
	for _, f := range stack {
		if IsOwn(f) {
			return f.File + ":" + strconv.Itoa(f.Line)
		}
	}
	return ""
}

// IsOwn reports whether a frame belongs to the user's module or to a test file.
func IsOwn(f runtime.Frame) bool {
	rest, ok := strings.CutPrefix(f.Function, OwnModule())
	isInModule := ok && strings.IndexAny(rest, "./") == 0
	return isInModule || inTestFile(f)
}

// IsWrittenByUser is like IsOwn, but excludes a library's code that was inlined into the user's.
func IsWrittenByUser(f runtime.Frame) bool { return IsOwn(f) && !InDependency(f) }

func inTestFile(f runtime.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }

// RunsTest reports whether a frame is the one in which package testing or Ginkgo calls a test.
func RunsTest(f runtime.Frame) bool {
	return f.Function == "testing.tRunner" || runsSpec(f)
}

// runsSpec accepts a function literal in any method of Ginkgo's suite, because the method that starts a node is private.
func runsSpec(f runtime.Frame) bool {
	_, method, isOfSuite := strings.Cut(f.Function, "/ginkgo/v2/internal.(*Suite).")
	return isOfSuite && strings.Contains(method, ".func")
}

// An ActorCache holds who each goroutine works for, by its ID.
type ActorCache map[uint64]string

// Current returns wire.ActorTest or wire.ActorController for the calling goroutine.
func (known ActorCache) Current() string {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	id := patched.Goroutine()
	if known[id] == "" {
		if len(known) > MaxCached {
			clear(known)
		}
		known[id] = actorOfStack()
	}
	return known[id]
}

// actorsByStack has keys from WholeStackKey. Ginkgo starts a goroutine for each node, and many controllers for each request.
var actorsByStack = map[uint64]string{}

func actorOfStack() string {
	key := WholeStackKey()
	if actor, isKnown := actorsByStack[key]; isKnown {
		return actor
	}
	if len(actorsByStack) > MaxCached {
		clear(actorsByStack)
	}
	actor := wire.ActorController
	if BelongsToTest(CachedCallers()) {
		actor = wire.ActorTest
	}
	actorsByStack[key] = actor
	return actor
}

// BelongsToTest reports whether a goroutine runs a test or was started by one. Only the outermost function counts, because
// a test may call Reconcile, and a controller may call a fake in a test file. A library may wrap that function in one of its
// own, as WaitGroup.Go and testify's Eventually do.
func BelongsToTest(stack []runtime.Frame) bool {
	outermost := stack[max(len(stack)-2, 0)] // the last frame is runtime.goexit
	wrapped := stack[max(len(stack)-3, 0)]
	return RunsTest(outermost) || inTestFile(outermost) || inTestFile(wrapped) || slices.ContainsFunc(stack, func(f runtime.Frame) bool { return f.Function == "main.main" })
}

// WaitingTests returns the lines at which the running spec waits, or else those of the running tests.
func WaitingTests() []string {
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+100)
	n, _ := runtime.GoroutineProfile(records)
	var places []string
	for _, r := range records[:min(n, len(records))] {
		stack := FramesOf(r.Stack())
		waitsForOtherTests := slices.ContainsFunc(stack, func(f runtime.Frame) bool { return strings.HasPrefix(f.Function, "testing.(*T).") })
		switch place := OwnPlace(stack); {
		case place == "" || waitsForOtherTests:
		case slices.ContainsFunc(stack, runsSpec):
			return []string{place}
		case slices.ContainsFunc(stack, RunsTest):
			places = append(places, place)
		}
	}
	slices.Sort(places)
	return slices.Compact(places)
}
