package stalls

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The numbers of frames that decide whether an operation has a place, and which one.
const siteDepth, placeDepth = 10, stacks.MaxKeyDepth

// A place is a wire.SyncPlace with a number, which serves as a key of maps.
type place struct {
	wire.SyncPlace
	id int
	// key identifies the place in all runs of the binary.
	key string
	// electsLeader reports that the goroutine acquires or renews a Lease. A search never chooses such a place for a stall: a
	// manager that loses its Lease stops on purpose, and only a real cluster would start it again.
	electsLeader bool
	// starts is the listener that begins here, and serves the one whose events are processed here. Both are usually empty.
	starts, serves wire.Listener
}

// places finds the place of the calling goroutine's operation.
type places struct {
	// byStack has nil for a stack without a place.
	byStack map[stackUse]*place
	byKey   map[string]*place
	// hasNone holds the keys of the innermost frames that rule a place out. Such frames have very many different callers.
	hasNone map[uint64]bool
}

type stackUse struct {
	stack      uint64
	verb       wire.SyncVerb
	isLeftover bool
}

// setsTimer is the verb of the place at which a timer is set.
const setsTimer wire.SyncVerb = "timer"

func newPlaces() *places {
	return &places{byStack: map[stackUse]*place{}, byKey: map[string]*place{}, hasNone: map[uint64]bool{}}
}

// current returns nil if a goroutine cannot stall here. It must be called from a hook of the runtime.
func (all *places) current(verb wire.SyncVerb, isLeftover bool) *place {
	innermost := stacks.StackKey(siteDepth)
	if all.hasNone[innermost] {
		return nil
	}
	use := stackUse{stacks.StackKey(placeDepth), verb, isLeftover}
	if known, isKnown := all.byStack[use]; isKnown {
		return known
	}
	stack := stacks.CachedCallers()
	site, isPlace := siteIn(stack, verb)
	if !isPlace {
		all.hasNone[innermost] = lastDecidingFrame(site, verb) < siteDepth-1
		all.byStack[use] = nil
		return nil
	}
	all.byStack[use] = all.describe(stack[site:], use)
	return all.byStack[use]
}

// siteIn returns the index of the frame that has called the runtime or package sync, and whether that is a place.
//
// The standard library has no places: its locks mostly guard caches, whose use depends on the garbage collector. Neither have
// Ginkgo and Gomega, whose goroutines only run the test.
func siteIn(stack []runtime.Frame, verb wire.SyncVerb) (site int, isPlace bool) {
	site = slices.IndexFunc(stack, func(f runtime.Frame) bool { return stacks.PackageOf(f) == "runtime" }) // after the hook
	for site < len(stack)-1 && stacks.OnlySynchronizes(stack[site]) {
		site++
	}
	pkg := stacks.PackageOf(stack[site])
	if verb == wire.ReadsClock {
		return site, isReadingOfUser(stack, site)
	}
	if verb == setsTimer {
		return site, !strings.HasPrefix(pkg, "vmreplay/")
	}
	if stacks.IsOwn(stack[site]) {
		return site, true
	}
	return site, stacks.IsOutsideStandardLibrary(pkg) && !runsTests(stack[site])
}

// maxClockWrappers is how many functions may lie between the user's line and package time, such as metav1.Now or the method
// of a clock. A logger has more, and its readings decide nothing.
const maxClockWrappers = 2

// isReadingOfUser is false for a reading that the program never sees, such as that of context.WithTimeout or t.Run.
func isReadingOfUser(stack []runtime.Frame, site int) bool {
	returnsReading := slices.Contains([]string{"time.Now", "time.Since", "time.Until"}, stack[max(site-1, 0)].Function)
	near := stack[site:min(site+maxClockWrappers+1, len(stack))]
	isOfProgram := stacks.IsOwn(stack[site]) || stacks.IsOutsideStandardLibrary(stacks.PackageOf(stack[site]))
	return returnsReading && isOfProgram && slices.ContainsFunc(near, stacks.IsWrittenByUser) && !runsTests(stack[site])
}

// lastDecidingFrame returns the index of the outermost frame that siteIn has looked at.
func lastDecidingFrame(site int, verb wire.SyncVerb) int {
	if verb == wire.ReadsClock {
		return site + maxClockWrappers
	}
	return site
}

func runsTests(f runtime.Frame) bool {
	pkg := stacks.PackageOf(f)
	return strings.HasPrefix(pkg, "github.com/onsi/ginkgo") || strings.HasPrefix(pkg, "github.com/onsi/gomega")
}

func runsElection(f runtime.Frame) bool {
	return f.Function == "k8s.io/client-go/tools/leaderelection.(*LeaderElector).Run"
}

// maxPlaceFrames is how many inner frames of the user's module tell two places apart, beside the outermost one.
const maxPlaceFrames = 3

// describe returns the place of a stack that begins at its site.
func (all *places) describe(stack []runtime.Frame, use stackUse) *place {
	own := stacks.OwnFrames(slices.DeleteFunc(slices.Clone(stack), stacks.InDependency))
	p := &place{SyncPlace: wire.SyncPlace{
		Verb:       use.verb,
		Site:       stacks.LineOfFrame(stack[0]),
		IsOwn:      stacks.IsWrittenByUser(stack[0]),
		Stack:      own,
		IsLeftover: use.isLeftover,
		OnTest:     slices.ContainsFunc(stack, stacks.RunsTest),
	}}
	if _, pc := patched.Creator(); !p.OnTest {
		p.Creator = stacks.LineOfFrame(stacks.FramesOf([]uintptr{pc})[0])
	}
	p.electsLeader = slices.ContainsFunc(stack, runsElection)
	if use.verb == wire.SyncLock {
		p.starts = listenerStartedBy(stack)
	}
	p.serves = listenerServedBy(stack)
	p.Line = countedLine(stack, own)
	p.IsForeign = !p.IsOwn && !inFramework(stack[0]) && p.Line != p.Site
	p.Name = naming.SyncName(&p.SyncPlace)
	if use.isLeftover {
		p.Name += " " + naming.Leftover
	}
	p.key = fmt.Sprint(p.Name, p.starts, p.serves, p.Site, p.Creator, own[:min(len(own), maxPlaceFrames)], own[max(len(own)-1, 0):])
	if all.byKey[p.key] == nil {
		p.id = len(all.byKey)
		all.byKey[p.key] = p
	}
	return all.byKey[p.key]
}

// frameworks are the modules that run controllers and their caches. Their goroutines may have no frame of the user's.
var frameworks = []string{"k8s.io/client-go/", "sigs.k8s.io/controller-runtime/"}

// countedLine returns wire.SyncPlace.Line.
func countedLine(stack []runtime.Frame, own []wire.StackLine) wire.StackLine {
	if len(own) > 0 {
		return own[0]
	}
	return stacks.LineOfFrame(stack[max(slices.IndexFunc(stack, inFramework), 0)])
}

func inFramework(f runtime.Frame) bool {
	return slices.ContainsFunc(frameworks, func(module string) bool { return strings.HasPrefix(f.Function, module) })
}
