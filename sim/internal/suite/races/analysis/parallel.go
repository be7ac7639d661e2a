package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// ParallelRivals names the tests of the smallest schedule that run in parallel with the failing one. A test of which only
// one subtest is left has the name of that subtest.
func (a *FailureAnalysis) ParallelRivals() (names []string) {
	tests := runquery.TreeOf(a.Result)
	for _, rival := range a.Result.Tests {
		if tests.RivalAround(rival.Name, a.Failing.Name) != rival {
			continue
		}
		parts := slices.DeleteFunc(slices.Clone(a.Result.Tests), func(t *suite.TestRun) bool { return !tests.Contains(rival.Name, t.Name) })
		if len(parts) == 1 {
			rival = parts[0]
		}
		names = append(names, rival.Name)
	}
	return names
}

// WithoutRivals removes the tests that run in parallel with the last one.
func WithoutRivals(s races.Schedule, tests runquery.TestTree) races.Schedule {
	return s.WithoutTests(func(name string) bool { return tests.RivalAround(name, s.Last().Name) != nil })
}

// RunsAlone reports whether the smallest schedule has only the failing test with its parents and its steps.
func RunsAlone(a *FailureAnalysis) bool {
	tests := runquery.TreeOf(a.Result)
	own := a.Failing.Name
	return runquery.HoldsForAll(a.Schedule.Entries, func(e races.FaultedTest) bool {
		return e.Name == own || tests.Contains(e.Name, own) || tests.IsStep(e.Name, own)
	})
}

// maxNamedRivals is how many parallel tests a verdict names.
const maxNamedRivals = 3

// ControlParallel has a verdict if the test passes with the same faults, but without the tests that run in parallel.
// A failed request needs the other control runs, which show whether the controller recovers.
func (a *FailureAnalysis) ControlParallel() (_ ControlVerdict, ok bool) {
	rivals := a.ParallelRivals()
	if len(rivals) == 0 || a.Schedule.HasErrors() {
		return ControlVerdict{}, false
	}
	alone := a.TestIn(a.Run(WithoutRivals(a.Schedule, runquery.TreeOf(a.Result))))
	if !a.GetsFurther(alone) {
		return ControlVerdict{}, false
	}
	var names []string
	for _, name := range rivals[:min(len(rivals), maxNamedRivals)] {
		names = append(names, strconv.Quote(name))
	}
	if len(rivals) > maxNamedRivals {
		names = append(names, fmt.Sprintf("%d more", len(rivals)-maxNamedRivals))
	}
	v := ControlVerdict{Class: races.TestRace, Evidence: []string{"parallel tests share state: the test passes without " + strings.Join(names, " and ")}}
	own := cmp.Or(runquery.RejectedWrite(a.Failing), runquery.FailedRead(a.Failing))
	v.RacingWrite = runquery.Last(a.Operations(), func(o *suite.Operation) bool {
		return own != nil && runquery.ChangesState(o) && o.At <= own.At && runquery.MayBeSameObject(o.Object, own.Object) && !slices.Contains(a.Failing.Operations, o)
	})
	if v.RacingWrite != nil {
		v.TestOperation = own
	}
	return v, true
}
