package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var testEvents = &patch.Patch{
	Name:      "test-events",
	Purpose:   "reports when each Go test runs, logs and ends, and lets a search choose the tests",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("testing/testing.go", "tRunner").Statement("fn(t)").Before(`t.announce(testRuns)`),
		patch.Func("testing/testing.go", "tRunner").Statement("fn(t)").After(`t.announceReturn()`),
		patch.Func("testing/testing.go", "tRunner").Statement("t.report()").Before(`t.announce(testEnds)`),
		patch.Func("testing/testing.go", "T.Run").
			Replace(`shouldFailFast()`, `shouldFailFast() || vmreplaySkips != nil && vmreplaySkips(testName)`),
		patch.Func("testing/testing.go", "common.log").Prepend(`c.announceLog(s)`),
		patch.Func("testing/run_example.go", "runExample").Prepend(`defer announceExample(eg.Name)(&ok)`),
		patch.Func("testing/testing.go", "T.Parallel").Prepend(`
			t.announce(testPauses)
			defer t.announce(testRuns)`),
		patch.Func("testing/testing.go", "T.Parallel").Replace(`t.tstate.waitParallel()`, `t.awaitSlot()`),
		patch.Func("testing/testing.go", "M.startAlarm").Statement("m.timer = time.AfterFunc(").Prepend(`
			if vmreplayTimeout != nil {
				vmreplayTimeout()
			}`),
	},
	Adds: added("testing/vmreplay.go"),
}
