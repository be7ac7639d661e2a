package shrink

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A testShrinker looks for the fewest tests with which the suspect fails. Its methods make runs and return schedules, but
// adopt none. Each run counts against the budget, so every method returns as soon as it has its answer.
type testShrinker struct {
	analysis *analysis.FailureAnalysis
	// whole is the schedule in which the suspect has failed.
	whole races.Schedule
	// parents are the Go tests around the suspect, which every schedule needs.
	parents []races.FaultedTest
	// earlier holds the other tests before the suspect.
	earlier []races.FaultedTest
	// siblings are the earlier specs in the suspect's Ordered container.
	siblings []races.FaultedTest
}

func newTestShrinker(a *analysis.FailureAnalysis) *testShrinker {
	t := &testShrinker{analysis: a, whole: a.Seen.Schedule}
	for _, e := range t.whole.Entries[:len(t.whole.Entries)-1] {
		if slices.Contains(a.Seen.Test.Parents, e.Name) {
			t.parents = append(t.parents, e)
		} else {
			t.earlier = append(t.earlier, e)
		}
	}
	t.siblings = a.SiblingsIn(t.earlier)
	return t
}

// after returns the schedule in which the suspect follows only some of the earlier tests. A subtest brings its parents.
func (t *testShrinker) after(some []races.FaultedTest) races.Schedule {
	tests := t.analysis.Seen.Tests
	needed := slices.DeleteFunc(slices.Clone(t.earlier), func(e races.FaultedTest) bool {
		isOwn := func(other races.FaultedTest) bool { return other.Name == e.Name }
		isPart := func(other races.FaultedTest) bool { return tests.Contains(e.Name, other.Name) }
		return slices.ContainsFunc(some, isOwn) || !slices.ContainsFunc(some, isPart)
	})
	return t.whole.WithEntries(t.parents, needed, some, []races.FaultedTest{t.whole.Last()})
}

// shrink returns a schedule without the tests that the failure does not need, or false if the failure does not repeat.
func (t *testShrinker) shrink() (races.Schedule, bool) {
	if overlapping := newOverlapShrinker(t.analysis); overlapping != nil {
		return overlapping.shrink()
	}
	alone := t.after(nil)
	aloneSuffices := t.sufficesAlone(alone)
	if aloneSuffices || len(t.earlier) == 0 {
		return alone, aloneSuffices
	}
	for _, try := range []func() (races.Schedule, bool){
		t.aloneWithLateEvents, t.aloneWithOtherSeed, t.aloneInOtherMapOrder, t.afterPrerequisites, t.afterFewestTests, t.aloneWithoutFaults,
	} {
		s, fails := try()
		if fails {
			return s, true
		}
	}
	return races.Schedule{}, false
}

// sufficesAlone reports whether the suspect fails alone, and not merely because it lacks a spec that it builds on.
func (t *testShrinker) sufficesAlone(alone races.Schedule) bool {
	fails := t.analysis.Fails(alone)
	if !fails {
		return false
	}
	failsAnyway := t.failsInPlainRun(alone)
	return !failsAnyway || len(t.earlier) == 0 || t.analysis.Seen.IsUnprovoked
}

// failsInPlainRun reports whether the tests of a schedule give the suspect's failure even without faults, with the user's
// seed and with the usual order of goroutines.
func (t *testShrinker) failsInPlainRun(s races.Schedule) bool {
	return t.analysis.Fails(t.analysis.Plain(s.WithoutFaults()))
}

// passesAlone reports whether the suspect has no failure at all in a plain run without the earlier tests.
func (t *testShrinker) passesAlone() bool {
	a := t.analysis
	plain := a.Plain(t.after(nil).WithoutFaults())
	return a.TestIn(a.Run(plain)).Failure == nil
}

// aloneWithLateEvents runs the suspect alone with the late watches of the test before it. Events wait behind a late one, even
// if another test has begun.
func (t *testShrinker) aloneWithLateEvents() (races.Schedule, bool) {
	a := t.analysis
	passesAlone := t.passesAlone()
	previous := t.earlier[len(t.earlier)-1]
	i := slices.IndexFunc(previous.Faults, func(f engine.Fault) bool { return f.Verb() == engine.VerbDeliver })
	if !passesAlone || i < 0 {
		return races.Schedule{}, false
	}
	f := previous.Faults[i]
	alone := t.after(nil)
	result := a.RunChanged(alone, func(c *suite.Invocation) {
		c.Plan.Rules = map[string]suite.Rule{alone.Last().Name: runquery.Late(runquery.During(runquery.Resembles(f), f.Delay), f.Delay)}
	})
	test := a.TestIn(result)
	if !a.FailsAgain(test) {
		return races.Schedule{}, false
	}
	withEvents := alone.WithFaults(len(alone.Entries)-1, test.Faults)
	return withEvents, a.Fails(withEvents)
}

func (t *testShrinker) aloneWithOtherSeed() (races.Schedule, bool) {
	passesAlone := t.passesAlone()
	if !passesAlone {
		return races.Schedule{}, false
	}
	for i := uint64(1); i <= races.OtherSeeds; i++ {
		s := t.after(nil).Reseeded(i)
		fails := t.analysis.Fails(s)
		if fails {
			return s, true
		}
	}
	return races.Schedule{}, false
}

// mapOrderSeeds is how many seeds may draw an order of a map. One in analysis.MapSlots swaps the entries of a map that has two.
const mapOrderSeeds = 6 * analysis.MapSlots

// aloneInOtherMapOrder covers a failure that only needs another order of a map. That order depends on the virtual time, so
// every earlier test and every delay would seem to be needed. Two runs with fixed orders tell whether seeds are worth trying.
func (t *testShrinker) aloneInOtherMapOrder() (races.Schedule, bool) {
	a := t.analysis
	plain := a.Plain(t.after(nil).WithoutFaults())
	rotated := a.TestIn(analysis.RunInOrder(a, plain, wire.FixedMapOrder{Slot: 1, All: true}))
	if !a.FailsAgain(rotated) {
		return races.Schedule{}, false
	}
	asInserted := a.TestIn(analysis.RunInOrder(a, plain, wire.FixedMapOrder{All: true}))
	if asInserted.State != wire.Passed {
		return races.Schedule{}, false
	}
	for n := range uint64(mapOrderSeeds) {
		s := plain.Reseeded(n)
		fails := a.Fails(s)
		if fails {
			return s, true
		}
	}
	return races.Schedule{}, false
}

// afterFewestTests tries the suspect after the previous test, after its siblings, and after all earlier tests. It shrinks
// the first of these lists that suffices.
func (t *testShrinker) afterFewestTests() (races.Schedule, bool) {
	previous := t.earlier[len(t.earlier)-1:]
	for _, some := range [][]races.FaultedTest{previous, t.siblings, t.earlier} {
		if t.analysis.Seen.FollowsFailure && len(some) > max(len(t.siblings), 1) {
			break // a long run would most likely show only that the earlier failure has left something behind
		}
		suffices := t.suffices(some)
		if !suffices {
			continue
		}
		if len(t.analysis.SiblingsIn(some)) < len(some) { // the steps of an Ordered container are seldom needless
			some = faults.Fewest(some, t.suffices)
		}
		return t.after(some), true
	}
	return races.Schedule{}, false
}

// suffices reports whether the suspect fails after some of the earlier tests, and not merely because it lacks another.
func (t *testShrinker) suffices(some []races.FaultedTest) bool {
	a := t.analysis
	s := t.after(some)
	result := a.Run(s)
	fails := a.Fails(s)
	if !fails || a.HasOtherFailure(result) {
		return false
	}
	failsAnyway := t.failsInPlainRun(s)
	if !failsAnyway {
		return true
	}
	// These tests fail without any fault. Either their order is the cause, or the suspect lacks a spec that it builds on.
	passesAlone := t.passesAlone()
	hasAllSiblings := len(a.SiblingsIn(s.Entries)) == len(t.siblings)
	if !passesAlone || !hasAllSiblings {
		return false
	}
	// The order is the cause only if the original failure needs no fault either.
	if len(t.whole.Faults()) == 0 {
		return true
	}
	return a.Fails(t.whole.WithoutFaults())
}

// aloneWithoutFaults covers an order of the specs that has put the suspect before a spec that it builds on.
func (t *testShrinker) aloneWithoutFaults() (races.Schedule, bool) {
	if len(t.siblings) > 0 || t.analysis.Seen.FollowsFailure {
		return races.Schedule{}, false
	}
	needsNoFault := t.analysis.Fails(t.whole.WithoutFaults())
	if !needsNoFault {
		return races.Schedule{}, false
	}
	s := t.after(nil).WithoutFaults()
	return s, t.analysis.Fails(s)
}
