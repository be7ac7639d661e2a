package naming

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/apifault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TestTracker follows the tests of one binary and the objects that they create. T is what the caller keeps about each
// test. A TestTracker is not safe for concurrent use.
type TestTracker[T any] struct {
	// unfinished holds the tests that have begun and not ended.
	unfinished map[wire.Test]*TestScope[T]
	// running holds the unfinished tests that are not paused, innermost last.
	running []*TestScope[T]
	created map[ClusterObject]creation[T]

	// mayOverlap is false if one test runs at a time. Everything then belongs to the innermost test.
	mayOverlap bool
	// owners holds the last creator of each object, and of each key of a work queue, which is a Name without a Kind.
	owners map[ClusterObject]*TestScope[T]
	// lastUsers holds the test of the last operation in each cluster.
	lastUsers map[string]*TestScope[T]
	// clusters holds the cluster of the last request for each wire.Origin.Test.
	clusters map[string]string
}

// A TestScope is a test that has begun.
type TestScope[T any] struct {
	wire.Test
	// Data belongs to the caller.
	Data T

	parent   *TestScope[T]
	counts   map[apifault.Point]int
	isPaused bool
	isClosed bool
	hasEnded bool
}

// NewTracker returns a TestTracker in which no test has begun. parallel is the value of -test.parallel, or 0 for the default.
func NewTracker[T any](parallel int) *TestTracker[T] {
	return &TestTracker[T]{
		unfinished: map[wire.Test]*TestScope[T]{},
		created:    map[ClusterObject]creation[T]{},
		mayOverlap: parallel != 1,
		owners:     map[ClusterObject]*TestScope[T]{},
		lastUsers:  map[string]*TestScope[T]{},
		clusters:   map[string]string{},
	}
}

// Observe takes the new state of a test, and returns the test's scope. If the test is new, begin provides its Data.
// The result is nil for a test that ends without having begun, as a spec does that a filter leaves out.
func (t *TestTracker[T]) Observe(p wire.TestProgress, begin func(parents []*TestScope[T]) T) *TestScope[T] {
	s := t.unfinished[p.Test]
	if s == nil && p.State != wire.Running {
		return nil
	}
	if s == nil {
		s = t.add(p)
		s.Data = begin(s.Parents())
	}
	t.running = slices.DeleteFunc(t.running, func(other *TestScope[T]) bool { return other == s })
	s.isPaused = p.State == wire.Paused
	switch p.State {
	case wire.Running:
		t.running = append(t.running, s)
	case wire.Paused:
	default:
		s.hasEnded = true
		s.counts = nil // the scope lives as long as the test's objects
		delete(t.unfinished, p.Test)
	}
	return s
}

func (t *TestTracker[T]) add(p wire.TestProgress) *TestScope[T] {
	test := p.Test
	s := &TestScope[T]{Test: test, parent: t.parentOf(p), counts: map[apifault.Point]int{}}
	t.unfinished[test] = s
	if test.Kind == wire.SuiteNode {
		s.Close()
	}
	if test.Kind != wire.GoTest {
		for _, parent := range s.Parents() {
			parent.Close() // what happens between two specs belongs to no test
		}
	}
	return s
}

// Close makes a test get no further operations, for example after its failure.
func (s *TestScope[T]) Close() { s.isClosed = true }

// Innermost returns the running test that has begun or resumed last, or nil.
func (t *TestTracker[T]) Innermost() *TestScope[T] {
	if len(t.running) == 0 {
		return nil
	}
	return t.running[len(t.running)-1]
}

// Current is Innermost, but returns nil during set-up, between specs, and in a closed test.
func (t *TestTracker[T]) Current() *TestScope[T] {
	s := t.Innermost()
	if s == nil || s.isClosed {
		return nil
	}
	return s
}

// parentOf returns the innermost Go test around a test that begins, or nil.
func (t *TestTracker[T]) parentOf(p wire.TestProgress) *TestScope[T] {
	if runner := t.goTest(p.Runner); runner != nil {
		return runner
	}
	for _, outer := range slices.Backward(t.running) {
		if Contains(outer.Test, p.Test) {
			return outer
		}
	}
	return nil
}

// Parents returns the Go tests around a test, outermost first. A test whose function has returned runs until its parallel
// subtests have ended.
func (s *TestScope[T]) Parents() []*TestScope[T] {
	if s.parent == nil {
		return nil
	}
	return append(s.parent.Parents(), s.parent)
}

// Contains reports whether a test that begins is a part of one that runs.
func Contains(outer, inner wire.Test) bool {
	if outer.Kind != wire.GoTest {
		return false
	}
	return inner.Kind != wire.GoTest || strings.HasPrefix(inner.Name, outer.Name+"/")
}
