package guest

import (
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

//go:linkname resumeHook testing.vmreplayResume
var resumeHook func(test string, awaitSlot func())

// A resumer lets one paused test resume at each tick of the timers, in the order in which the tests get their slots. The seed
// of the goroutines varies that order.
//
// Tests that resumed at one instant would take turns at each report to the host, so that removing any test would change how
// all others interleave. With one test for each tick, the times say how the tests overlap, and a shrinker can keep them.
type resumer struct {
	host   *host
	stalls map[string]wire.StallPlan
	// taken is the last tick that has been given to a test.
	taken time.Duration
}

// installParallel lets the parallel tests of a search overlap, unless only one may run at a time.
func installParallel(h *host, s *wire.SearchSettings) {
	if s.Parallel == 1 {
		return
	}
	h.scopes.mayOverlap = true
	if s.AsPlain {
		return
	}
	r := &resumer{host: h, stalls: s.Stalls}
	resumeHook = r.resume
}

func lastTick() time.Duration { return time.Duration(timerTime()).Truncate(timerResolution) }

func sleepUntil(tick time.Duration) { time.Sleep(tick - time.Duration(timerTime())) }

// resume implements resumeHook.
func (r *resumer) resume(name string, awaitSlot func()) {
	if goroutine() == 0 {
		awaitSlot()
		return
	}
	test := wire.Test{Kind: wire.GoTest, Name: name}
	released := lastTick()
	r.stall(test)
	awaitSlot()
	enterSimulator()
	defer leaveSimulator()
	free := max(lastTick(), r.taken)
	r.host.scopes.unfinished[test].queued = free - released
	r.taken = free + timerResolution
	sleepUntil(r.taken)
}

// stall carries out a test's stall at wire.ParallelResume, if it has one.
func (r *resumer) stall(test wire.Test) {
	enterSimulator()
	defer leaveSimulator()
	planned := r.stalls[test.Name].Stalls
	i := slices.IndexFunc(planned, func(s wire.PlannedStall) bool { return s.SyncPoint == wire.ParallelResume })
	if i < 0 {
		return
	}
	stall := planned[i]
	at := wire.SyncPlace{Verb: wire.SyncResume, Name: stall.Name, IsOwn: true, OnTest: true, Stack: ownFrames(callers())}
	if len(at.Stack) > 0 {
		at.Site = at.Stack[0]
	}
	applied := wire.AppliedStall{SyncVisit: wire.SyncVisit{SyncPlace: at, N: stall.N, At: r.host.journal.elapsed()}, Delay: stall.Delay}
	r.host.journal.write(wire.JournalEntry{Test: test, Stall: &applied})
	sleepUntil(lastTick() + stall.Delay)
}

// goTest names the innermost unfinished Go test that has started the caller. It returns "" if there is none, and if tests
// cannot overlap.
func (s *scopes) goTest() string {
	if !s.mayOverlap {
		return ""
	}
	for test := s.all[*testOfGoroutine()]; test != nil; test = s.all[test.outer] {
		if test.Kind == wire.GoTest && !test.hasEnded {
			return test.Name
		}
	}
	return ""
}

// failing returns the scope, which may be nil, of the test that the caller fails, and the name for wire.GuestEvent.Test.
func (s *scopes) failing(call failedCall) (*scope, string) {
	current := s.current()
	if !s.mayOverlap {
		return current, ""
	}
	name := call.testFor(s.goTest())
	named := s.unfinished[wire.Test{Kind: wire.GoTest, Name: name}]
	if named == nil {
		return current, name
	}
	isSpecOfNamed := current != nil && current.Kind != wire.GoTest && s.all[current.outer] == named
	if isSpecOfNamed {
		return current, name
	}
	return named, name
}

// activate makes a running test the last one, for which shared goroutines work: a server answers the test that has just run.
func (s *scopes) activate(i int) {
	test := s.running[i]
	copy(s.running[i:], s.running[i+1:])
	s.running[len(s.running)-1] = test
}
