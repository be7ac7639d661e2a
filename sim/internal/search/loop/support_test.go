package loop_test

import (
	"fmt"
	"iter"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// forJobs runs a test with 1, 2 and 8 jobs. Time is virtual, so a script may sleep for as long as its run is to take.
func forJobs(t *testing.T, test func(t *testing.T, jobs int)) {
	t.Helper()
	for _, jobs := range []int{1, 2, 8} {
		t.Run(fmt.Sprint("jobs=", jobs), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, jobs) })
		})
	}
}

// seeds returns n copies of a case, with the seeds from first on.
func seeds(c loop.Case, first, n int) iter.Seq[loop.Case] {
	return func(yield func(loop.Case) bool) {
		for i := range n {
			if c.Seed = uint64(first + i); !yield(c) {
				return
			}
		}
	}
}

// costing returns a world whose runs all have the same cost.
func costing(cost int) *looptest.ScriptedWorld {
	return &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) { r.Result.Cost = cost }}
}

// A journal has an entry for each result that a task has received, in their order.
type journal []string

// asks returns a task that asks for n copies of a case. The entry of a result is name, or "no" and name if the case has not run.
func (j *journal) asks(name string, c loop.Case, n int) loop.Task {
	return func(t *loop.T) {
		for _, r := range t.Each(seeds(c, 0, n)) {
			j.note(name, r)
		}
	}
}

func (j *journal) note(name string, r loop.CaseResult) {
	if r.Aborted() {
		name = "no " + name
	}
	*j = append(*j, name)
}

func (j journal) count(name string) int {
	return len(slices.DeleteFunc(slices.Clone(j), func(entry string) bool { return entry != name }))
}

func (j journal) want(t *testing.T, entries ...string) {
	t.Helper()
	if !slices.Equal(j, entries) {
		t.Errorf("got %q, want %q", j, entries)
	}
}

func in(class loop.Class) loop.Order { return loop.Order{Class: class} }
