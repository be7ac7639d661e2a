package guest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

func goTest(name string) wire.Test { return wire.Test{Kind: wire.GoTest, Name: name} }

// enter gives a Go test some new states, on the present goroutine.
func (s *scopes) enter(name string, states ...wire.TestState) {
	for _, state := range states {
		s.observe(wire.TestProgress{Test: goTest(name), State: state})
	}
}

func TestWhomAGoroutineWorksFor(t *testing.T) {
	r, s := newFakeRuntime(), newScopes(1)
	const setUp = 1
	first := r.spawn()
	s.enter("TestA", wire.Running)
	helper := r.spawn()
	r.caller = first
	r.spawn()
	s.enter("TestA/one", wire.Running)
	r.caller = helper
	expectEqual(t, "a helper of the parent", s.current().Name, "TestA/one")

	r.caller = first
	s.enter("TestA/one", wire.Passed)
	s.enter("TestA", wire.Passed)
	r.caller = setUp
	r.spawn()
	s.enter("TestB", wire.Running)
	for name, caller := range map[string]uint64{"the set-up": setUp, "a leftover": helper} {
		r.caller = caller
		expectEqual(t, name, s.current().Name, "TestB")
		expectEqual(t, name+" is left over", s.isLeftover(), caller == helper)
	}
}

func TestOverlappingTestsKeepTheirGoroutinesAndFailures(t *testing.T) {
	r, s := newFakeRuntime(), newScopes(1)
	s.mayOverlap = true
	helpers := map[string]uint64{}
	for _, name := range []string{"TestA", "TestB"} {
		r.caller = 1
		r.spawn()
		s.enter(name, wire.Running, wire.Paused, wire.Running)
		helpers[name] = r.spawn()
	}
	r.caller = helpers["TestA"]
	expectEqual(t, "the test of a helper", s.goTest(), "TestA")
	_, failed := s.failing(failedCall{receiver: "TestB"})
	expectEqual(t, "the test that fails through another T", failed, "TestB")
	r.caller = 1
	expectEqual(t, "the test of a shared goroutine", s.current().Name, "TestA")
}

func TestFatalOnAnOuterTestFailsTheSubtest(t *testing.T) {
	expectEqual(t, "Fatal", failedCall{"TestA", true}.testFor("TestA/one"), "TestA/one")
	expectEqual(t, "Error", failedCall{"TestA", false}.testFor("TestA/one"), "TestA")
	expectEqual(t, "a spec", failedCall{}.testFor("TestSpecs"), "TestSpecs")
}

func TestATestWithoutEnvtestHasASeedOfItsOwn(t *testing.T) {
	seedsOf := func(names ...string) []uint64 {
		r, s := newFakeRuntime(), newScopes(1)
		for _, name := range names {
			s.enter(name, wire.Running, wire.Passed)
		}
		return r.seeds
	}
	seeds := seedsOf("TestA", "TestB", "TestB")
	expectEqual(t, "the seed alone", seedsOf("TestB")[0], seeds[1])
	if seeds[0] == seeds[1] || seeds[1] == seeds[2] {
		t.Errorf("want another seed for each test and each repetition, got %v", seeds)
	}
}

func TestParallelTestsResumeOneAtEachTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		newFakeRuntime()
		h := &host{scopes: newScopes(1)}
		installParallel(h, &wire.SearchSettings{})
		names := []string{"TestA", "TestB", "TestC"}
		for _, name := range names {
			h.scopes.enter(name, wire.Running, wire.Paused)
		}
		resumed := make([]time.Duration, len(names))
		for i, name := range names {
			go func() { resumed[i] = timeOf(func() { resumeHook(name, func() {}) }) }()
			synctest.Wait()
		}
		time.Sleep(time.Second)
		synctest.Wait()
		expectEqual(t, "times", resumed, []time.Duration{timerResolution, 2 * timerResolution, 3 * timerResolution})
		expectEqual(t, "the wait of the last test", h.scopes.unfinished[goTest("TestC")].queued, 2*timerResolution)
	})
}

func TestAPlainRepetitionResumesParallelTestsAtOnce(t *testing.T) {
	resumeHook = nil
	h := &host{scopes: newScopes(1)}
	installParallel(h, &wire.SearchSettings{AsPlain: true})
	if resumeHook != nil || !h.scopes.mayOverlap {
		t.Error("want tests that overlap, and no hook")
	}
}
