// Package hooktest fakes the patched runtime for the tests of package testbinary and its subfolders. It is no part of a test binary
// of the user's.
package hooktest

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A FakeRuntime stands in for the patched runtime, whose hooks stock Go leaves nil. The hooks are global, so no test of this
// package is parallel.
type FakeRuntime struct {
	// Caller is the ID of the goroutine that the test plays.
	Caller uint64
	// tests holds the value of TestOfGoroutine for each goroutine.
	tests map[uint64]*int
	Seeds []uint64
	// creators holds the goroutine that has started each other one.
	creators map[uint64]uint64
}

// NewFakeRuntime sets the hooks. A test that lets time pass must be in a bubble of package synctest.
func NewFakeRuntime() *FakeRuntime {
	r := &FakeRuntime{Caller: 1, tests: map[uint64]*int{}, creators: map[uint64]uint64{}}
	start := time.Now()
	patched.EnterSimulator = func() {}
	patched.LeaveSimulator = func() {}
	patched.Goroutine = func() uint64 { return r.Caller }
	patched.Creator = func() (uint64, uintptr) { return r.creators[r.Caller], 0 }
	patched.TimerTime = func() int64 { return int64(time.Since(start)) }
	testscope.Reseed = func(seed uint64) { r.Seeds = append(r.Seeds, seed) }
	stacks.IsOutsideStandardLibrary = func(pkg string) bool { return pkg == "example.com/library" || pkg == "github.com/onsi/gomega" }
	testscope.TestOfGoroutine = func() *int {
		if r.tests[r.Caller] == nil {
			r.tests[r.Caller] = new(int)
		}
		return r.tests[r.Caller]
	}
	return r
}

// Spawn makes a new goroutine the caller, as a go statement of the present caller would.
func (r *FakeRuntime) Spawn() uint64 {
	inherited := *testscope.TestOfGoroutine()
	parent := r.Caller
	r.Caller = uint64(len(r.tests) + 1)
	r.creators[r.Caller] = parent
	r.tests[r.Caller] = &inherited
	return r.Caller
}

// Shortcuts returns a policy that reports nothing.
func Shortcuts(areAllowed bool) *journal.ShortcutPolicy {
	return journal.NewShortcutPolicy(&wire.SearchSettings{AllowsShortcuts: areAllowed}, func(wire.Shortcut) {})
}

// GoTest returns the Go test with a name.
func GoTest(name string) wire.Test { return wire.Test{Kind: wire.GoTest, Name: name} }
