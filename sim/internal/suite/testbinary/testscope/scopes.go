// Package testscope knows which tests are running, and for which of them each goroutine works.
package testscope

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// TestOfGoroutine returns the caller's index in TestScopes.All. A new goroutine inherits the index of its creator.
//
//go:linkname TestOfGoroutine runtime.vmreplayTestOfGoroutine
var TestOfGoroutine func() *int

// Reseed restarts the suite's random numbers from a seed.
//
//go:linkname Reseed runtime.vmreplayReseed
var Reseed func(seed uint64)

// LinksEnvtest reports that the binary has the package envtest.
//
//go:linkname LinksEnvtest sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayLinked
var LinksEnvtest bool

// TestScopes knows which test each goroutine works for.
type TestScopes struct {
	seed uint64
	// All holds nil, and then the tests in the order of their starts.
	All        []*StartedTest
	Unfinished map[wire.Test]*StartedTest
	// Running holds the unfinished tests that are not paused, in the order in which they have begun, resumed or been activated.
	Running []*StartedTest
	// starts counts the tests of each name, because -count repeats them.
	starts map[string]int
	// MayOverlap reports that a search lets parallel tests overlap, and HasParallel that a test has called Parallel.
	MayOverlap, HasParallel bool
}

// A StartedTest is a test that has begun.
type StartedTest struct {
	wire.Test
	// Index is the position in TestScopes.All.
	Index int
	// outer is the index that the test's goroutine had before.
	outer    int
	HasEnded bool
	// EarlierStarts counts the tests with the same name that have begun before.
	EarlierStarts int
	// BeganAt is a TimerTime.
	BeganAt int64
	// IsParallel reports that the test, or one around it, has called Parallel.
	IsParallel bool
	// HasIsolatedUse reports that the journal has a wire.JournalEntry.IsolatedUse for the test.
	HasIsolatedUse bool
	// Waits summarizes the test's calls of Eventually, and Queued is how long a parallel test has waited for other tests.
	Waits  wire.Waits
	Queued time.Duration
}

// New takes the seed of the run, from which each test may get a seed of its own.
func New(seed uint64) *TestScopes {
	return &TestScopes{seed: seed, All: []*StartedTest{nil}, Unfinished: map[wire.Test]*StartedTest{}, starts: map[string]int{}}
}

// Observe takes the new state of a test, on the goroutine that runs the test or its nodes. It returns the test's scope, which
// is nil for a test that ends without having begun, and whether the test begins now.
func (s *TestScopes) Observe(p wire.TestProgress) (_ *StartedTest, begins bool) {
	test := s.Unfinished[p.Test]
	begins = test == nil
	if begins && p.State != wire.Running {
		return nil, false
	}
	if begins {
		test = s.begin(p.Test)
	}
	s.Running = slices.DeleteFunc(s.Running, func(other *StartedTest) bool { return other == test })
	switch p.State {
	case wire.Running:
		s.Running = append(s.Running, test)
	case wire.Paused:
		test.IsParallel = true
		s.HasParallel = true
	default:
		test.HasEnded = true
		delete(s.Unfinished, p.Test)
		*TestOfGoroutine() = test.outer
	}
	return test, begins
}

func (s *TestScopes) begin(t wire.Test) *StartedTest {
	test := &StartedTest{Test: t, Index: len(s.All), outer: *TestOfGoroutine(), BeganAt: patched.TimerTime(), EarlierStarts: s.starts[t.Name]}
	s.starts[t.Name]++
	if outer := s.All[test.outer]; outer != nil {
		test.IsParallel = outer.IsParallel
	}
	*TestOfGoroutine() = len(s.All)
	s.All = append(s.All, test)
	s.Unfinished[t] = test
	// With a seed of its own, a test makes the same choices alone as after others, so its failure shrinks to that one
	// test. The saved races of envtest suites depend on one stream for the whole binary.
	if !LinksEnvtest {
		digest := fnv.New64a()
		fmt.Fprintln(digest, s.seed, s.starts[t.Name], t.Name)
		Reseed(digest.Sum64())
	}
	return test
}

// Current returns the test that the caller works for, or nil. That is the test which has started the goroutine, or else the
// part of it that runs now. A goroutine from the set-up or from an ended test works for the test that has run last.
func (s *TestScopes) Current() *StartedTest {
	owner := s.All[*TestOfGoroutine()]
	for owner != nil && owner.HasEnded {
		owner = s.All[owner.outer]
	}
	for i, test := range slices.Backward(s.Running) {
		if test == owner && s.MayOverlap {
			s.activate(i)
		}
		if owner == nil || test == owner || naming.Contains(owner.Test, test.Test) {
			return test
		}
	}
	return owner
}

// IsLeftover reports whether a test that has ended has started the caller.
func (s *TestScopes) IsLeftover() bool {
	owner := s.All[*TestOfGoroutine()]
	return owner != nil && owner.HasEnded && owner.Kind != wire.SuiteNode
}

// IsInSetUp reports whether TestMain or a node such as BeforeSuite has started the caller, and no test has begun since.
func (s *TestScopes) IsInSetUp() bool {
	index := *TestOfGoroutine()
	owner := s.All[index]
	return index == len(s.All)-1 && (owner == nil || owner.Kind == wire.SuiteNode)
}

// IsInside reports whether a test, which may be nil, is another one or a part of it.
func (s *TestScopes) IsInside(test, outer *StartedTest) bool {
	for test != nil && test != outer {
		test = s.All[test.outer]
	}
	return test != nil
}
