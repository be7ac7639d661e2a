package guest

import (
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// maxDepth is the most frames that callers returns.
const maxDepth = 256

// callers returns the caller's stack, innermost frame first.
func callers() []runtime.Frame {
	var pcs [maxDepth]uintptr
	return framesOf(pcs[:runtime.Callers(2, pcs[:])])
}

func framesOf(pcs []uintptr) (all []runtime.Frame) {
	for frames, more := runtime.CallersFrames(pcs), len(pcs) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function != "runtime.startLate" { // a stall must not change whom a goroutine works for
			all = append(all, f)
		}
	}
	return all
}

var ownModule = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
})

// ownPlace returns the file and line of the innermost frame in the user's module, or "".
func ownPlace(stack []runtime.Frame) string {
	for _, f := range stack {
		if isOwn(f) {
			return f.File + ":" + strconv.Itoa(f.Line)
		}
	}
	return ""
}

func isOwn(f runtime.Frame) bool {
	rest, ok := strings.CutPrefix(f.Function, ownModule())
	isInModule := ok && strings.IndexAny(rest, "./") == 0
	return isInModule || inTestFile(f)
}

// isWrittenByUser is like isOwn, but excludes a library's code that was inlined into the user's.
func isWrittenByUser(f runtime.Frame) bool { return isOwn(f) && !inDependency(f) }

func inTestFile(f runtime.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }

// runsTest reports whether a frame is the one in which package testing or Ginkgo calls a test.
func runsTest(f runtime.Frame) bool {
	return f.Function == "testing.tRunner" || runsSpec(f)
}

// runsSpec accepts a function literal in any method of Ginkgo's suite, because the method that starts a node is private.
func runsSpec(f runtime.Frame) bool {
	_, method, isOfSuite := strings.Cut(f.Function, "/ginkgo/v2/internal.(*Suite).")
	return isOfSuite && strings.Contains(method, ".func")
}

// actors caches who each goroutine works for, by its ID.
type actors map[uint64]string

// current returns wire.ActorTest or wire.ActorController for the calling goroutine.
func (known actors) current() string {
	enterSimulator()
	defer leaveSimulator()
	id := goroutine()
	if known[id] == "" {
		if len(known) > maxCached {
			clear(known)
		}
		known[id] = actorOfStack()
	}
	return known[id]
}

// actorsByStack has keys from wholeStackKey. Ginkgo starts a goroutine for each node, and many controllers for each request.
var actorsByStack = map[uint64]string{}

func actorOfStack() string {
	key := wholeStackKey()
	if actor, isKnown := actorsByStack[key]; isKnown {
		return actor
	}
	if len(actorsByStack) > maxCached {
		clear(actorsByStack)
	}
	actor := wire.ActorController
	if belongsToTest(cachedCallers()) {
		actor = wire.ActorTest
	}
	actorsByStack[key] = actor
	return actor
}

// belongsToTest reports whether a goroutine runs a test or was started by one. Only the outermost function counts, because
// a test may call Reconcile, and a controller may call a fake in a test file. A library may wrap that function in one of its
// own, as WaitGroup.Go and testify's Eventually do.
func belongsToTest(stack []runtime.Frame) bool {
	outermost := stack[max(len(stack)-2, 0)] // the last frame is runtime.goexit
	wrapped := stack[max(len(stack)-3, 0)]
	return runsTest(outermost) || inTestFile(outermost) || inTestFile(wrapped) || slices.ContainsFunc(stack, func(f runtime.Frame) bool { return f.Function == "main.main" })
}

// waitingTests returns the lines at which the running spec waits, or else those of the running tests.
func waitingTests() []string {
	records := make([]runtime.StackRecord, runtime.NumGoroutine()+100)
	n, _ := runtime.GoroutineProfile(records)
	var places []string
	for _, r := range records[:min(n, len(records))] {
		stack := framesOf(r.Stack())
		waitsForOtherTests := slices.ContainsFunc(stack, func(f runtime.Frame) bool { return strings.HasPrefix(f.Function, "testing.(*T).") })
		switch place := ownPlace(stack); {
		case place == "" || waitsForOtherTests:
		case slices.ContainsFunc(stack, runsSpec):
			return []string{place}
		case slices.ContainsFunc(stack, runsTest):
			places = append(places, place)
		}
	}
	slices.Sort(places)
	return slices.Compact(places)
}
