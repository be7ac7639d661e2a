package guest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A fakeRuntime stands in for the patched runtime, whose hooks stock Go leaves nil. The hooks are global, so no test of this
// package is parallel.
type fakeRuntime struct {
	// caller is the ID of the goroutine that the test plays.
	caller uint64
	// tests holds the value of testOfGoroutine for each goroutine.
	tests map[uint64]*int
	seeds []uint64
	// creators holds the goroutine that has started each other one.
	creators map[uint64]uint64
}

// newFakeRuntime sets the hooks. A test that lets time pass must be in a bubble of package synctest.
func newFakeRuntime() *fakeRuntime {
	r := &fakeRuntime{caller: 1, tests: map[uint64]*int{}, creators: map[uint64]uint64{}}
	start := time.Now()
	enterSimulator = func() {}
	leaveSimulator = func() {}
	goroutine = func() uint64 { return r.caller }
	creator = func() (uint64, uintptr) { return r.creators[r.caller], 0 }
	timerTime = func() int64 { return int64(time.Since(start)) }
	reseed = func(seed uint64) { r.seeds = append(r.seeds, seed) }
	isOutsideStandardLibrary = func(pkg string) bool { return pkg == "example.com/library" || pkg == "github.com/onsi/gomega" }
	testOfGoroutine = func() *int {
		if r.tests[r.caller] == nil {
			r.tests[r.caller] = new(int)
		}
		return r.tests[r.caller]
	}
	return r
}

// spawn makes a new goroutine the caller, as a go statement of the present caller would.
func (r *fakeRuntime) spawn() uint64 {
	inherited := *testOfGoroutine()
	parent := r.caller
	r.caller = uint64(len(r.tests) + 1)
	r.creators[r.caller] = parent
	r.tests[r.caller] = &inherited
	return r.caller
}

func testShortcuts(areAllowed bool) *shortcuts {
	return &shortcuts{areAllowed: areAllowed, report: func(wire.Shortcut) {}}
}

func expectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// timeOf returns how long a function takes.
func timeOf(f func()) time.Duration {
	began := time.Now()
	f()
	return time.Since(began)
}
