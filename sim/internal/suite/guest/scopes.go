package guest

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// testOfGoroutine returns the caller's index in scopes.all. A new goroutine inherits the index of its creator.
//
//go:linkname testOfGoroutine runtime.vmreplayTestOfGoroutine
var testOfGoroutine func() *int

//go:linkname reseed runtime.vmreplayReseed
var reseed func(seed uint64)

//go:linkname linksEnvtest sigs.k8s.io/controller-runtime/pkg/envtest.vmreplayLinked
var linksEnvtest bool

// scopes knows which test each goroutine works for.
type scopes struct {
	seed uint64
	// all holds nil, and then the tests in the order of their starts.
	all        []*scope
	unfinished map[wire.Test]*scope
	// running holds the unfinished tests that are not paused, in the order in which they have begun, resumed or been activated.
	running []*scope
	// starts counts the tests of each name, because -count repeats them.
	starts map[string]int
	// mayOverlap reports that a search lets parallel tests overlap, and hasParallel that a test has called Parallel.
	mayOverlap, hasParallel bool
}

// A scope is a test that has begun.
type scope struct {
	wire.Test
	// outer is the index that the test's goroutine had before.
	outer    int
	hasEnded bool
	// earlierStarts counts the tests with the same name that have begun before.
	earlierStarts int
	// beganAt is a timerTime.
	beganAt int64
	// isParallel reports that the test, or one around it, has called Parallel.
	isParallel bool
	// hasIsolatedUse reports that the journal has a wire.JournalEntry.IsolatedUse for the test.
	hasIsolatedUse bool
	// waits summarizes the test's calls of Eventually, and queued is how long a parallel test has waited for other tests.
	waits  wire.Waits
	queued time.Duration
	// sync is nil unless the run observes the goroutines of this test.
	sync *syncRecord
}

func newScopes(seed uint64) *scopes {
	return &scopes{seed: seed, all: []*scope{nil}, unfinished: map[wire.Test]*scope{}, starts: map[string]int{}}
}

// observe takes the new state of a test, on the goroutine that runs the test or its nodes. It returns the test's scope, which
// is nil for a test that ends without having begun, and whether the test begins now.
func (s *scopes) observe(p wire.TestProgress) (_ *scope, begins bool) {
	test := s.unfinished[p.Test]
	begins = test == nil
	if begins && p.State != wire.Running {
		return nil, false
	}
	if begins {
		test = s.begin(p.Test)
	}
	s.running = slices.DeleteFunc(s.running, func(other *scope) bool { return other == test })
	switch p.State {
	case wire.Running:
		s.running = append(s.running, test)
	case wire.Paused:
		test.isParallel = true
		s.hasParallel = true
	default:
		test.hasEnded = true
		delete(s.unfinished, p.Test)
		*testOfGoroutine() = test.outer
	}
	return test, begins
}

func (s *scopes) begin(t wire.Test) *scope {
	test := &scope{Test: t, outer: *testOfGoroutine(), beganAt: timerTime(), earlierStarts: s.starts[t.Name]}
	s.starts[t.Name]++
	if outer := s.all[test.outer]; outer != nil {
		test.isParallel = outer.isParallel
	}
	*testOfGoroutine() = len(s.all)
	s.all = append(s.all, test)
	s.unfinished[t] = test
	// With a seed of its own, a test makes the same choices alone as after others, so its failure shrinks to that one
	// test. The saved races of envtest suites depend on one stream for the whole binary.
	if !linksEnvtest {
		digest := fnv.New64a()
		fmt.Fprintln(digest, s.seed, s.starts[t.Name], t.Name)
		reseed(digest.Sum64())
	}
	return test
}

// current returns the test that the caller works for, or nil. That is the test which has started the goroutine, or else the
// part of it that runs now. A goroutine from the set-up or from an ended test works for the test that has run last.
func (s *scopes) current() *scope {
	owner := s.all[*testOfGoroutine()]
	for owner != nil && owner.hasEnded {
		owner = s.all[owner.outer]
	}
	for i, test := range slices.Backward(s.running) {
		if test == owner && s.mayOverlap {
			s.activate(i)
		}
		if owner == nil || test == owner || naming.Contains(owner.Test, test.Test) {
			return test
		}
	}
	return owner
}

// isLeftover reports whether a test that has ended has started the caller.
func (s *scopes) isLeftover() bool {
	owner := s.all[*testOfGoroutine()]
	return owner != nil && owner.hasEnded && owner.Kind != wire.SuiteNode
}
