package shrink

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// An overlapShrinker looks for the fewest tests with which a Go test fails that is parallel or has subtests.
//
// The other tests are of four sorts: the suspect's parents, which stay; its rivals, which run in parallel; its steps, as in
// recorded.TestTree.isStep; and earlier tests. A test is removed together with its subtests, so each subtest keeps its parents.
type overlapShrinker struct {
	analysis *analysis.FailureAnalysis
	tests    runquery.TestTree
	// name is that of the suspect, and whole is the schedule in which it has failed.
	name  string
	whole races.Schedule
	// best is the smallest schedule that has sufficed.
	best races.Schedule
}

// maxOverlapRuns bounds the runs that remove tests.
const maxOverlapRuns = 80

// newOverlapShrinker returns nil for a suspect that only follows other tests.
func newOverlapShrinker(a *analysis.FailureAnalysis) *overlapShrinker {
	o := &overlapShrinker{analysis: a, tests: a.Seen.Tests, name: a.Seen.Test.Name, whole: a.Seen.Schedule}
	hasCompany := slices.ContainsFunc(o.whole.Entries, func(e races.FaultedTest) bool { return o.isRival(e.Name) || o.isStep(e.Name) })
	if a.Seen.Test.Kind != wire.GoTest || !hasCompany {
		return nil
	}
	return o
}

func (o *overlapShrinker) isOther(name string) bool {
	return name != o.name && !o.tests.Contains(name, o.name)
}

func (o *overlapShrinker) isRival(name string) bool { return o.tests.RivalAround(name, o.name) != nil }

func (o *overlapShrinker) isStep(name string) bool {
	return o.isOther(name) && o.tests.IsStep(name, o.name)
}

func (o *overlapShrinker) isEarlier(name string) bool {
	return o.isOther(name) && !o.isRival(name) && !o.isStep(name)
}

// isApart matches a rival that has ended before the suspect has resumed, or has not resumed before the failure.
func (o *overlapShrinker) isApart(name string) bool {
	theirs := o.tests.RivalAround(name, o.name)
	if theirs == nil {
		return false
	}
	ours := o.tests.RivalAround(o.name, name)
	isBefore := theirs.State == wire.Passed && theirs.End < ours.Resumed
	return isBefore || theirs.Resumed == 0 || theirs.Resumed > o.analysis.Seen.Test.End
}

// shrink returns a schedule without the tests that the failure does not need, or false if the failure does not repeat.
func (o *overlapShrinker) shrink() (races.Schedule, bool) {
	repeats := o.acceptFirst(o.beginnings()...)
	if !repeats {
		return races.Schedule{}, false
	}
	o.tryOneStall()
	for _, isRemovable := range []func(string) bool{o.isEarlier, o.isRival, o.isStep} {
		o.reduce(isRemovable)
	}
	o.acceptFirst(withoutResumeDelays(o.best), o.withoutCommonWait(o.best))
	return o.best, true
}

// beginnings returns the schedules from which the shrinking may begin, the cheapest first.
func (o *overlapShrinker) beginnings() []races.Schedule {
	withSteps := o.whole.WithoutTests(o.isEarlier).WithoutTests(o.isRival)
	timed := o.withResumeDelays(o.whole)
	withRivals := timed.WithoutTests(o.isEarlier)
	all := []races.Schedule{o.whole.WithoutTests(o.isOther), withSteps}
	for _, parent := range slices.Backward(o.analysis.Seen.Test.Parents) { // the nearest rivals share the most
		family := o.whole.WithoutTests(func(name string) bool { return o.isOther(name) && !o.tests.Contains(parent, name) })
		if len(family.Entries) < len(withRivals.Entries)/2 {
			all = append(all, family.WithoutFaults(), family)
		}
	}
	all = append(all, withRivals.WithoutTests(o.isApart))
	for n := uint64(1); n <= races.OtherSeeds; n++ { // the order of goroutines depends on all tests that run
		all = append(all, withSteps.Reseeded(n))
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
		level = slices.DeleteFunc(level, func(name string) bool { return !isRemovable(name) || !start.Runs(name) })
		keepOnly := func(kept []string) bool {
			if o.analysis.RunCount() >= maxOverlapRuns {
				return false
			}
			isRemoved := func(t *suite.TestRun) bool { return slices.Contains(level, t.Name) && !slices.Contains(kept, t.Name) }
			return o.acceptFirst(start.WithoutTests(func(name string) bool { return slices.ContainsFunc(o.tests.Path(name), isRemoved) }))
		}
		needsNone := keepOnly(nil)
		if !needsNone {
			faults.Fewest(level, keepOnly)
		}
	}
}

// acceptFirst makes the first schedule that suffices the best one, and reports whether any does.
func (o *overlapShrinker) acceptFirst(candidates ...races.Schedule) bool {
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
func (o *overlapShrinker) suffices(s races.Schedule) bool {
	a := o.analysis
	result := a.Run(s)
	fails := a.Fails(s)
	if !fails || slices.ContainsFunc(result.Tests, o.spoilsRun) {
		return false
	}
	failsAnyway := o.failsUndisturbed(s)
	if !failsAnyway {
		return true
	}
	if a.Seen.FollowsFailure && !a.Seen.IsUnprovoked {
		return false
	}
	return o.failsUndisturbed(o.whole) // then no test that the shrinker has removed is the cause
}

// failsUndisturbed reports whether the tests of a schedule give the suspect's failure without rivals and without bad luck.
func (o *overlapShrinker) failsUndisturbed(s races.Schedule) bool {
	return o.analysis.Fails(o.analysis.Plain(analysis.WithoutRivals(s, o.tests).WithoutFaults()))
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
	return !o.analysis.Knowledge.IsBroken[t.Test]
}

func isResumeDelay(f engine.Fault) bool { return f.Point == wire.ParallelResume.String() }

// withResumeDelays makes each parallel test resume when it has in the round, whichever tests are removed later.
func (o *overlapShrinker) withResumeDelays(s races.Schedule) races.Schedule {
	all := withoutResumeDelays(s).PlacedFaults()
	for i, e := range s.Entries {
		test := o.tests[e.Name]
		delay := test.Queued
		if test.IsParallel && test.Resumed == 0 { // the round has ended first
			delay = o.analysis.Seen.Test.End
		}
		if delay > 0 {
			all = append(all, races.PlacedFault{Fault: engine.Fault{Point: wire.ParallelResume.String(), Delay: delay}, Entry: i})
		}
	}
	return s.WithOnly(all)
}

func withoutResumeDelays(s races.Schedule) races.Schedule {
	return s.WithOnly(slices.DeleteFunc(s.PlacedFaults(), func(f races.PlacedFault) bool { return isResumeDelay(f.Fault) }))
}

// withoutCommonWait shortens the delays of withResumeDelays by the time that all parallel subtests of a parent wait.
func (o *overlapShrinker) withoutCommonWait(s races.Schedule) races.Schedule {
	var kept []races.PlacedFault
	for _, f := range s.PlacedFaults() {
		if isResumeDelay(f.Fault) {
			f.Delay -= o.shortestWaitBeside(o.tests[s.Entries[f.Entry].Name], s)
		}
		if f.Delay > 0 || f.Effect != nil {
			kept = append(kept, f)
		}
	}
	return s.WithOnly(kept)
}

func (o *overlapShrinker) shortestWaitBeside(test *suite.TestRun, s races.Schedule) time.Duration {
	shortest := test.Queued
	for _, e := range s.Entries {
		if other := o.tests[e.Name]; other.IsParallel && slices.Equal(other.Parents, test.Parents) {
			shortest = min(shortest, other.Queued)
		}
	}
	return shortest
}

// dropIdleTests removes the overlapping tests that the smallest schedule has needed only for faults that are gone now.
func dropIdleTests(a *analysis.FailureAnalysis) {
	o := newOverlapShrinker(a)
	if o == nil {
		return
	}
	o.best = a.Schedule
	o.reduce(func(name string) bool { return o.isRival(name) || o.isStep(name) })
	a.Adopt(o.best)
}
