package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A testShrinker looks for the fewest tests with which the suspect fails. Its methods make runs and return schedules, but
// adopt none. Each run counts against the budget, so every method returns as soon as it has its answer.
type testShrinker struct {
	analysis *analysis
	// whole is the schedule in which the suspect has failed.
	whole Schedule
	// parents are the Go tests around the suspect, which every schedule needs.
	parents []FaultedTest
	// earlier holds the other tests before the suspect.
	earlier []FaultedTest
	// siblings are the earlier specs in the suspect's Ordered container.
	siblings []FaultedTest
}

func newTestShrinker(a *analysis) *testShrinker {
	t := &testShrinker{analysis: a, whole: a.suspect.schedule}
	for _, e := range t.whole.Entries[:len(t.whole.Entries)-1] {
		if slices.Contains(a.suspect.test.Parents, e.Name) {
			t.parents = append(t.parents, e)
		} else {
			t.earlier = append(t.earlier, e)
		}
	}
	t.siblings = a.siblingsIn(t.earlier)
	return t
}

// after returns the schedule in which the suspect follows only some of the earlier tests. A subtest brings its parents.
func (t *testShrinker) after(some []FaultedTest) Schedule {
	tests := t.analysis.suspect.tests
	needed := slices.DeleteFunc(slices.Clone(t.earlier), func(e FaultedTest) bool {
		isOwn := func(other FaultedTest) bool { return other.Name == e.Name }
		isPart := func(other FaultedTest) bool { return tests.contains(e.Name, other.Name) }
		return slices.ContainsFunc(some, isOwn) || !slices.ContainsFunc(some, isPart)
	})
	return t.whole.withEntries(t.parents, needed, some, []FaultedTest{t.whole.Last()})
}

// shrink returns a schedule without the tests that the failure does not need, or false if the failure does not repeat.
func (t *testShrinker) shrink() (Schedule, bool) {
	if overlapping := newOverlapShrinker(t.analysis); overlapping != nil {
		return overlapping.shrink()
	}
	alone := t.after(nil)
	aloneSuffices := t.sufficesAlone(alone)
	if aloneSuffices || len(t.earlier) == 0 {
		return alone, aloneSuffices
	}
	for _, try := range []func() (Schedule, bool){
		t.aloneWithLateEvents, t.aloneWithOtherSeed, t.aloneInOtherMapOrder, t.afterPrerequisites, t.afterFewestTests, t.aloneWithoutFaults,
	} {
		s, fails := try()
		if fails {
			return s, true
		}
	}
	return Schedule{}, false
}

// sufficesAlone reports whether the suspect fails alone, and not merely because it lacks a spec that it builds on.
func (t *testShrinker) sufficesAlone(alone Schedule) bool {
	fails := t.analysis.fails(alone)
	if !fails {
		return false
	}
	failsAnyway := t.failsInPlainRun(alone)
	return !failsAnyway || len(t.earlier) == 0 || t.analysis.suspect.isUnprovoked
}

// failsInPlainRun reports whether the tests of a schedule give the suspect's failure even without faults, with the user's
// seed and with the usual order of goroutines.
func (t *testShrinker) failsInPlainRun(s Schedule) bool {
	return t.analysis.fails(t.analysis.plain(s.withoutFaults()))
}

// passesAlone reports whether the suspect has no failure at all in a plain run without the earlier tests.
func (t *testShrinker) passesAlone() bool {
	a := t.analysis
	plain := a.plain(t.after(nil).withoutFaults())
	return a.testIn(a.run(plain)).Failure == nil
}

// aloneWithLateEvents runs the suspect alone with the late watches of the test before it. Events wait behind a late one, even
// if another test has begun.
func (t *testShrinker) aloneWithLateEvents() (Schedule, bool) {
	a := t.analysis
	passesAlone := t.passesAlone()
	previous := t.earlier[len(t.earlier)-1]
	i := slices.IndexFunc(previous.Faults, func(f engine.Fault) bool { return f.Verb() == engine.VerbDeliver })
	if !passesAlone || i < 0 {
		return Schedule{}, false
	}
	f := previous.Faults[i]
	alone := t.after(nil)
	result := a.runChanged(alone, func(c *suite.Invocation) {
		c.Plan.Rules = map[string]suite.Rule{alone.Last().Name: late(during(resembles(f), f.Delay), f.Delay)}
	})
	test := a.testIn(result)
	if !a.failsAgain(test) {
		return Schedule{}, false
	}
	recorded := alone.withFaults(len(alone.Entries)-1, test.Faults)
	return recorded, a.fails(recorded)
}

// otherSeeds is how many further seeds a test gets to fail alone. Random choices depend on all that has run before.
const otherSeeds = 3

func (t *testShrinker) aloneWithOtherSeed() (Schedule, bool) {
	passesAlone := t.passesAlone()
	if !passesAlone {
		return Schedule{}, false
	}
	for i := uint64(1); i <= otherSeeds; i++ {
		s := t.after(nil).reseeded(i)
		fails := t.analysis.fails(s)
		if fails {
			return s, true
		}
	}
	return Schedule{}, false
}

// mapOrderSeeds is how many seeds may draw an order of a map. One in mapSlots swaps the entries of a map that has two.
const mapOrderSeeds = 6 * mapSlots

// aloneInOtherMapOrder covers a failure that only needs another order of a map. That order depends on the virtual time, so
// every earlier test and every delay would seem to be needed. Two runs with fixed orders tell whether seeds are worth trying.
func (t *testShrinker) aloneInOtherMapOrder() (Schedule, bool) {
	a := t.analysis
	plain := a.plain(t.after(nil).withoutFaults())
	rotated := a.testIn(runInOrder(a, plain, wire.FixedMapOrder{Slot: 1, All: true}))
	if !a.failsAgain(rotated) {
		return Schedule{}, false
	}
	asInserted := a.testIn(runInOrder(a, plain, wire.FixedMapOrder{All: true}))
	if asInserted.State != wire.Passed {
		return Schedule{}, false
	}
	for n := range uint64(mapOrderSeeds) {
		s := plain.reseeded(n)
		fails := a.fails(s)
		if fails {
			return s, true
		}
	}
	return Schedule{}, false
}

// afterFewestTests tries the suspect after the previous test, after its siblings, and after all earlier tests. It shrinks
// the first of these lists that suffices.
func (t *testShrinker) afterFewestTests() (Schedule, bool) {
	previous := t.earlier[len(t.earlier)-1:]
	for _, some := range [][]FaultedTest{previous, t.siblings, t.earlier} {
		if t.analysis.suspect.followsFailure && len(some) > max(len(t.siblings), 1) {
			break // a long run would most likely show only that the earlier failure has left something behind
		}
		suffices := t.suffices(some)
		if !suffices {
			continue
		}
		if len(t.analysis.siblingsIn(some)) < len(some) { // the steps of an Ordered container are seldom needless
			some = faults.Fewest(some, t.suffices)
		}
		return t.after(some), true
	}
	return Schedule{}, false
}

// suffices reports whether the suspect fails after some of the earlier tests, and not merely because it lacks another.
func (t *testShrinker) suffices(some []FaultedTest) bool {
	a := t.analysis
	s := t.after(some)
	result := a.run(s)
	fails := a.fails(s)
	if !fails || a.hasOtherFailure(result) {
		return false
	}
	failsAnyway := t.failsInPlainRun(s)
	if !failsAnyway {
		return true
	}
	// These tests fail without any fault. Either their order is the cause, or the suspect lacks a spec that it builds on.
	passesAlone := t.passesAlone()
	hasAllSiblings := len(a.siblingsIn(s.Entries)) == len(t.siblings)
	if !passesAlone || !hasAllSiblings {
		return false
	}
	// The order is the cause only if the original failure needs no fault either.
	if len(t.whole.Faults()) == 0 {
		return true
	}
	return a.fails(t.whole.withoutFaults())
}

// aloneWithoutFaults covers an order of the specs that has put the suspect before a spec that it builds on.
func (t *testShrinker) aloneWithoutFaults() (Schedule, bool) {
	if len(t.siblings) > 0 || t.analysis.suspect.followsFailure {
		return Schedule{}, false
	}
	needsNoFault := t.analysis.fails(t.whole.withoutFaults())
	if !needsNoFault {
		return Schedule{}, false
	}
	s := t.after(nil).withoutFaults()
	return s, t.analysis.fails(s)
}

// siblingsIn returns the entries of the other specs in the suspect's Ordered container.
func (a *analysis) siblingsIn(all []FaultedTest) []FaultedTest {
	return slices.DeleteFunc(slices.Clone(all), func(e FaultedTest) bool {
		return e.Name == a.suspect.test.Name || !slices.Contains(a.suspect.group, e.Name)
	})
}

// hasOtherFailure reports whether a searched test other than the suspect has failed in a run.
func (a *analysis) hasOtherFailure(r *suite.SuiteResult) bool {
	return slices.ContainsFunc(r.Tests, func(t *suite.TestRun) bool {
		return t.Failure != nil && t.Name != a.suspect.test.Name && a.search.rounds.isSubject(t.Name)
	})
}
