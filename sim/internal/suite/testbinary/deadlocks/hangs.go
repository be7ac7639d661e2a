package deadlocks

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// waitingInTests returns the goroutines of the running tests, except those that only wait for other tests.
func waitingInTests(s *snapshot, tests *testscope.TestScopes) (found []*seenGoroutine) {
	for _, test := range tests.Running {
		if slices.ContainsFunc(tests.Running, func(part *testscope.StartedTest) bool { return part != test && tests.IsInside(part, test) }) {
			continue
		}
		if g := s.goroutineOf(test, tests); g != nil && stacks.PackageOf(g.waitingFrame()) != "testing" {
			found = append(found, g)
		}
	}
	return found
}

// HungTests explains the timeout of a plain run.
func HungTests(tests *testscope.TestScopes) (hung []wire.HungTest) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	s := takeSnapshot()
	for _, g := range waitingInTests(s, tests) {
		hung = append(hung, wire.HungTest{Test: tests.All[g.test].Test, Deadlock: deadlockOfHang(s, g, tests)})
	}
	return hung
}

// AllTestsWaitBehindCycles reports whether every running test has long waited behind a cycle of locks.
func AllTestsWaitBehindCycles(all *testscope.TestScopes) bool {
	s := takeSnapshot()
	if !slices.ContainsFunc(s.all, func(g *seenGoroutine) bool { return g.wait.IsForLock() }) {
		return false
	}
	tests := waitingInTests(s, all)
	mayGoOn := slices.ContainsFunc(tests, func(g *seenGoroutine) bool { return !s.chainFrom(g).isCertain() })
	return len(tests) > 0 && !mayGoOn
}

// ExplainHangs calls report for each running test, and returns true. It returns false if no test waits, or if one is in a
// long wait for a timer.
func ExplainHangs(all *testscope.TestScopes, report func(*testscope.StartedTest, *wire.Deadlock)) bool {
	s := takeSnapshot()
	tests := waitingInTests(s, all)
	sleepsLong := slices.ContainsFunc(tests, func(g *seenGoroutine) bool { return g.goesOnByItself() && g.hasWaited(LastingWait) })
	if len(tests) == 0 || sleepsLong {
		return false
	}
	for _, g := range tests {
		report(all.All[g.test], deadlockOfHang(s, g, all))
	}
	return true
}
