package races

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// This file judges and describes the failures of Go tests that run in parallel.

// ParallelLimit returns the value of -test.parallel in the suite's runs.
func (s *BuiltSuite) ParallelLimit() int {
	text := s.Args.Value("test.parallel")
	if text == "" {
		return cmp.Or(s.Parallel, suite.DefaultParallel)
	}
	limit, err := strconv.ParseInt(text, 0, 0)
	if err != nil || limit < 1 {
		return -1 // the binary rejects this, as it would the user's value
	}
	return int(limit)
}

// parallelRivals names the tests of the smallest schedule that run in parallel with the failing one. A test of which only
// one subtest is left has the name of that subtest.
func (a *analysis) parallelRivals() (names []string) {
	tests := treeOf(a.result)
	for _, rival := range a.result.Tests {
		if tests.rivalAround(rival.Name, a.failing.Name) != rival {
			continue
		}
		parts := slices.DeleteFunc(slices.Clone(a.result.Tests), func(t *suite.TestRun) bool { return !tests.contains(rival.Name, t.Name) })
		if len(parts) == 1 {
			rival = parts[0]
		}
		names = append(names, rival.Name)
	}
	return names
}

// withoutRivals removes the tests that run in parallel with the last one.
func (s Schedule) withoutRivals(tests testTree) Schedule {
	return s.withoutTests(func(name string) bool { return tests.rivalAround(name, s.Last().Name) != nil })
}

func (s Schedule) withoutTests(matches func(name string) bool) Schedule {
	return s.withEntries(slices.DeleteFunc(slices.Clone(s.Entries), func(e FaultedTest) bool { return matches(e.Name) }))
}

// runsAlone reports whether the smallest schedule has only the failing test with its parents and its steps.
func runsAlone(a *analysis) bool {
	tests := treeOf(a.result)
	own := a.failing.Name
	return holdsForAll(a.schedule.Entries, func(e FaultedTest) bool {
		return e.Name == own || tests.contains(e.Name, own) || tests.isStep(e.Name, own)
	})
}

// maxNamedRivals is how many parallel tests a verdict names.
const maxNamedRivals = 3

// controlParallel has a verdict if the test passes with the same faults, but without the tests that run in parallel.
// A failed request needs the other control runs, which show whether the controller recovers.
func (a *analysis) controlParallel() (_ verdict, ok bool) {
	rivals := a.parallelRivals()
	if len(rivals) == 0 || a.schedule.hasErrors() {
		return verdict{}, false
	}
	alone := a.testIn(a.run(a.schedule.withoutRivals(treeOf(a.result))))
	if !a.getsFurther(alone) {
		return verdict{}, false
	}
	var names []string
	for _, name := range rivals[:min(len(rivals), maxNamedRivals)] {
		names = append(names, strconv.Quote(name))
	}
	if len(rivals) > maxNamedRivals {
		names = append(names, fmt.Sprintf("%d more", len(rivals)-maxNamedRivals))
	}
	v := verdict{class: TestRace, evidence: []string{"parallel tests share state: the test passes without " + strings.Join(names, " and ")}}
	own := cmp.Or(rejectedWrite(a.failing), failedRead(a.failing))
	v.rival = last(a.operations(), func(o *suite.Operation) bool {
		return own != nil && changesState(o) && o.At <= own.At && overlaps(o.Object, own.Object) && !slices.Contains(a.failing.Operations, o)
	})
	if v.rival != nil {
		v.hasty = own
	}
	return v, true
}

// describeStallIn is describeStall, but names the test where several run.
func describeStallIn(t *suite.TestRun, stall wire.AppliedStall, isRival bool) string {
	switch {
	case stall.Point() == wire.ParallelResume:
		return fmt.Sprintf("%q resumes %v late", t.Name, stall.Delay)
	case isRival:
		return fmt.Sprintf("in %q, %s", t.Name, describeStall(stall))
	}
	return describeStall(stall)
}
