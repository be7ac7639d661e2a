package testbinary

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/hooktest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// enter gives a Go test some new states, on the present goroutine.
func enter(s *testscope.TestScopes, name string, states ...wire.TestState) {
	for _, state := range states {
		s.Observe(wire.TestProgress{Test: hooktest.GoTest(name), State: state})
	}
}

func TestWhomAGoroutineWorksFor(t *testing.T) {
	r, s := hooktest.NewFakeRuntime(), testscope.New(1)
	const setUp = 1
	first := r.Spawn()
	enter(s, "TestA", wire.Running)
	helper := r.Spawn()
	r.Caller = first
	r.Spawn()
	enter(s, "TestA/one", wire.Running)
	r.Caller = helper
	hooktest.ExpectEqual(t, "a helper of the parent", s.Current().Name, "TestA/one")

	r.Caller = first
	enter(s, "TestA/one", wire.Passed)
	enter(s, "TestA", wire.Passed)
	r.Caller = setUp
	r.Spawn()
	enter(s, "TestB", wire.Running)
	for name, caller := range map[string]uint64{"the set-up": setUp, "a leftover": helper} {
		r.Caller = caller
		hooktest.ExpectEqual(t, name, s.Current().Name, "TestB")
		hooktest.ExpectEqual(t, name+" is left over", s.IsLeftover(), caller == helper)
	}
}

func TestOverlappingTestsKeepTheirGoroutinesAndFailures(t *testing.T) {
	r, s := hooktest.NewFakeRuntime(), testscope.New(1)
	s.MayOverlap = true
	helpers := map[string]uint64{}
	for _, name := range []string{"TestA", "TestB"} {
		r.Caller = 1
		r.Spawn()
		enter(s, name, wire.Running, wire.Paused, wire.Running)
		helpers[name] = r.Spawn()
	}
	r.Caller = helpers["TestA"]
	hooktest.ExpectEqual(t, "the test of a helper", s.GoTest(), "TestA")
	_, failed := s.Failing(testscope.FailedCall{Receiver: "TestB"})
	hooktest.ExpectEqual(t, "the test that fails through another T", failed, "TestB")
	r.Caller = 1
	hooktest.ExpectEqual(t, "the test of a shared goroutine", s.Current().Name, "TestA")
}

func TestFatalOnAnOuterTestFailsTheSubtest(t *testing.T) {
	hooktest.ExpectEqual(t, "Fatal", testscope.FailedCall{Receiver: "TestA", IsFatal: true}.TestFor("TestA/one"), "TestA/one")
	hooktest.ExpectEqual(t, "Error", testscope.FailedCall{Receiver: "TestA", IsFatal: false}.TestFor("TestA/one"), "TestA")
	hooktest.ExpectEqual(t, "a spec", testscope.FailedCall{}.TestFor("TestSpecs"), "TestSpecs")
}

func TestATestWithoutEnvtestHasASeedOfItsOwn(t *testing.T) {
	seedsOf := func(names ...string) []uint64 {
		r, s := hooktest.NewFakeRuntime(), testscope.New(1)
		for _, name := range names {
			enter(s, name, wire.Running, wire.Passed)
		}
		return r.Seeds
	}
	seeds := seedsOf("TestA", "TestB", "TestB")
	hooktest.ExpectEqual(t, "the seed alone", seedsOf("TestB")[0], seeds[1])
	if seeds[0] == seeds[1] || seeds[1] == seeds[2] {
		t.Errorf("want another seed for each test and each repetition, got %v", seeds)
	}
}

func TestParallelTestsResumeOneAtEachTick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hooktest.NewFakeRuntime()
		h := &host{scopes: testscope.New(1)}
		installParallel(h, &wire.SearchSettings{})
		names := []string{"TestA", "TestB", "TestC"}
		for _, name := range names {
			enter(h.scopes, name, wire.Running, wire.Paused)
		}
		resumed := make([]time.Duration, len(names))
		for i, name := range names {
			go func() { resumed[i] = hooktest.TimeOf(func() { resumeHook(name, func() {}) }) }()
			synctest.Wait()
		}
		time.Sleep(time.Second)
		synctest.Wait()
		hooktest.ExpectEqual(t, "times", resumed, []time.Duration{patched.TimerResolution, 2 * patched.TimerResolution, 3 * patched.TimerResolution})
		hooktest.ExpectEqual(t, "the wait of the last test", h.scopes.Unfinished[hooktest.GoTest("TestC")].Queued, 2*patched.TimerResolution)
	})
}

func TestAPlainRepetitionResumesParallelTestsAtOnce(t *testing.T) {
	resumeHook = nil
	h := &host{scopes: testscope.New(1)}
	installParallel(h, &wire.SearchSettings{AsPlain: true})
	if resumeHook != nil || !h.scopes.MayOverlap {
		t.Error("want tests that overlap, and no hook")
	}
}
