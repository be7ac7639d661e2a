package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// An overlapShrinker looks for the fewest tests with which a Go test fails that is parallel or has subtests.
//
// The other tests are of four sorts: the suspect's parents, which stay; its rivals, which run in parallel; its steps, as in
// testTree.isStep; and earlier tests. A test is removed together with its subtests, so each subtest keeps its parents.
type overlapShrinker struct {
	analysis *analysis
	tests    testTree
	// name is that of the suspect, and whole is the schedule in which it has failed.
	name  string
	whole Schedule
	// best is the smallest schedule that has sufficed.
	best Schedule
}

// maxOverlapRuns bounds the runs that remove tests.
const maxOverlapRuns = 80

// newOverlapShrinker returns nil for a suspect that only follows other tests.
func newOverlapShrinker(a *analysis) *overlapShrinker {
	o := &overlapShrinker{analysis: a, tests: a.suspect.tests, name: a.suspect.test.Name, whole: a.suspect.schedule}
	hasCompany := slices.ContainsFunc(o.whole.Entries, func(e FaultedTest) bool { return o.isRival(e.Name) || o.isStep(e.Name) })
	if a.suspect.test.Kind != wire.GoTest || !hasCompany {
		return nil
	}
	return o
}

func (o *overlapShrinker) isOther(name string) bool {
	return name != o.name && !o.tests.contains(name, o.name)
}

func (o *overlapShrinker) isRival(name string) bool { return o.tests.rivalAround(name, o.name) != nil }

func (o *overlapShrinker) isStep(name string) bool {
	return o.isOther(name) && o.tests.isStep(name, o.name)
}

func (o *overlapShrinker) isEarlier(name string) bool {
	return o.isOther(name) && !o.isRival(name) && !o.isStep(name)
}

// isApart matches a rival that has ended before the suspect has resumed, or has not resumed before the failure.
func (o *overlapShrinker) isApart(name string) bool {
	theirs := o.tests.rivalAround(name, o.name)
	if theirs == nil {
		return false
	}
	ours := o.tests.rivalAround(o.name, name)
	isBefore := theirs.State == wire.Passed && theirs.End < ours.Resumed
	return isBefore || theirs.Resumed == 0 || theirs.Resumed > o.analysis.suspect.test.End
}

// shrink returns a schedule without the tests that the failure does not need, or false if the failure does not repeat.
func (o *overlapShrinker) shrink() (Schedule, bool) {
	repeats := o.acceptFirst(o.beginnings()...)
	if !repeats {
		return Schedule{}, false
	}
	o.tryOneStall()
	for _, isRemovable := range []func(string) bool{o.isEarlier, o.isRival, o.isStep} {
		o.reduce(isRemovable)
	}
	o.acceptFirst(o.best.withoutResumeDelays(), o.withoutCommonWait(o.best))
	return o.best, true
}

// beginnings returns the schedules from which the shrinking may begin, the cheapest first.
func (o *overlapShrinker) beginnings() []Schedule {
	withSteps := o.whole.withoutTests(o.isEarlier).withoutTests(o.isRival)
	timed := o.withResumeDelays(o.whole)
	withRivals := timed.withoutTests(o.isEarlier)
	all := []Schedule{o.whole.withoutTests(o.isOther), withSteps}
	for _, parent := range slices.Backward(o.analysis.suspect.test.Parents) { // the nearest rivals share the most
		family := o.whole.withoutTests(func(name string) bool { return o.isOther(name) && !o.tests.contains(parent, name) })
		if len(family.Entries) < len(withRivals.Entries)/2 {
			all = append(all, family.withoutFaults(), family)
		}
	}
	all = append(all, withRivals.withoutTests(o.isApart))
	for n := uint64(1); n <= otherSeeds; n++ { // the order of goroutines depends on all tests that run
		all = append(all, withSteps.reseeded(n))
	}
	return append(all, withRivals, timed, o.whole)
}

// reduce removes the needless tests of one sort: first top-level tests, then the subtests of the remaining ones, and so on.
func (o *overlapShrinker) reduce(isRemovable func(name string) bool) {
	var levels [][]string
	for _, e := range o.best.Entries {
		depth := len(o.tests[e.Name].Parents)
		for len(levels) <= depth {
			levels = append(levels, nil)
		}
		levels[depth] = append(levels[depth], e.Name)
	}
	for _, level := range levels {
		start := o.best
		level = slices.DeleteFunc(level, func(name string) bool { return !isRemovable(name) || !start.runs(name) })
		keepOnly := func(kept []string) bool {
			if len(o.analysis.known) >= maxOverlapRuns {
				return false
			}
			isRemoved := func(t *suite.TestRun) bool { return slices.Contains(level, t.Name) && !slices.Contains(kept, t.Name) }
			return o.acceptFirst(start.withoutTests(func(name string) bool { return slices.ContainsFunc(o.tests.path(name), isRemoved) }))
		}
		needsNone := keepOnly(nil)
		if !needsNone {
			faults.Fewest(level, keepOnly)
		}
	}
}

// acceptFirst makes the first schedule that suffices the best one, and reports whether any does.
func (o *overlapShrinker) acceptFirst(candidates ...Schedule) bool {
	for _, s := range candidates {
		suffices := o.suffices(s)
		if suffices {
			o.best = s
			return true
		}
	}
	return false
}

// suffices reports whether the suspect fails, and not merely because some test lacks another that it builds on.
func (o *overlapShrinker) suffices(s Schedule) bool {
	a := o.analysis
	result := a.run(s)
	fails := a.fails(s)
	if !fails || slices.ContainsFunc(result.Tests, o.spoilsRun) {
		return false
	}
	failsAnyway := o.failsUndisturbed(s)
	if !failsAnyway {
		return true
	}
	if a.suspect.followsFailure && !a.suspect.isUnprovoked {
		return false
	}
	return o.failsUndisturbed(o.whole) // then no test that the shrinker has removed is the cause
}

// failsUndisturbed reports whether the tests of a schedule give the suspect's failure without rivals and without bad luck.
func (o *overlapShrinker) failsUndisturbed(s Schedule) bool {
	return o.analysis.fails(o.analysis.plain(s.withoutRivals(o.tests).withoutFaults()))
}

// spoilsRun reports whether another test has a failure of which the suspect's may be a mere consequence. Two rivals may well
// make each other fail, and a broken test fails in any run.
func (o *overlapShrinker) spoilsRun(t *suite.TestRun) bool {
	if t.Failure == nil || t.Name == o.name {
		return false
	}
	original := o.tests[t.Name]
	if original != nil && original.Failure != nil && o.isRival(t.Name) {
		return false
	}
	return !slices.ContainsFunc(o.analysis.search.Broken, func(f Failed) bool { return f.Test == t.Test })
}

func isResumeDelay(f engine.Fault) bool { return f.Point == wire.ParallelResume.String() }

// withResumeDelays makes each parallel test resume when it has in the round, whichever tests are removed later.
func (o *overlapShrinker) withResumeDelays(s Schedule) Schedule {
	all := s.withoutResumeDelays().placedFaults()
	for i, e := range s.Entries {
		test := o.tests[e.Name]
		delay := test.Queued
		if test.IsParallel && test.Resumed == 0 { // the round has ended first
			delay = o.analysis.suspect.test.End
		}
		if delay > 0 {
			all = append(all, placedFault{engine.Fault{Point: wire.ParallelResume.String(), Delay: delay}, i})
		}
	}
	return s.withOnly(all)
}

func (s Schedule) withoutResumeDelays() Schedule {
	return s.withOnly(slices.DeleteFunc(s.placedFaults(), func(f placedFault) bool { return isResumeDelay(f.Fault) }))
}

// withoutCommonWait shortens the delays of withResumeDelays by the time that all parallel subtests of a parent wait.
func (o *overlapShrinker) withoutCommonWait(s Schedule) Schedule {
	var kept []placedFault
	for _, f := range s.placedFaults() {
		if isResumeDelay(f.Fault) {
			f.Delay -= o.shortestWaitBeside(o.tests[s.Entries[f.entry].Name], s)
		}
		if f.Delay > 0 || f.Effect != nil {
			kept = append(kept, f)
		}
	}
	return s.withOnly(kept)
}

func (o *overlapShrinker) shortestWaitBeside(test *suite.TestRun, s Schedule) time.Duration {
	shortest := test.Queued
	for _, e := range s.Entries {
		if other := o.tests[e.Name]; other.IsParallel && slices.Equal(other.Parents, test.Parents) {
			shortest = min(shortest, other.Queued)
		}
	}
	return shortest
}

// dropIdleTests removes the overlapping tests that the smallest schedule has needed only for faults that are gone now.
func dropIdleTests(a *analysis) {
	o := newOverlapShrinker(a)
	if o == nil {
		return
	}
	o.best = a.schedule
	o.reduce(func(name string) bool { return o.isRival(name) || o.isStep(name) })
	a.adopt(o.best)
}
