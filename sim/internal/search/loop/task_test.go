package loop_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

func TestAwaitReturnsAsSoonAsItsConditionHolds(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), j.asks("run", loop.Case{World: &looptest.ScriptedWorld{}}, 3))
			holds := t.Await(func() bool { return len(j) == 2 })
			j = append(j, fmt.Sprint(holds))
		})
		j.want(t, "run", "run", "true", "run")
	})
}

func TestTheLastTaskGivesUpFirstWhenNoneCanGoOn(t *testing.T) {
	var j journal
	awaits := func(name string, condition func() bool) loop.Task {
		return func(t *loop.T) {
			holds := t.Await(condition)
			j = append(j, fmt.Sprint(name, " ", holds))
		}
	}
	looptest.Do(t, 1, func(t *loop.T) {
		t.Spawn(in(loop.Fields), awaits("never", func() bool { return false }))
		t.Spawn(in(loop.Fields), awaits("the last", func() bool { return len(j) > 1 }))
		t.Spawn(in(loop.Fields), awaits("last", func() bool { return false }))
		t.Spawn(in(loop.Filler), j.asks("run", loop.Case{World: &looptest.ScriptedWorld{}}, 1))
	})
	j.want(t, "run", "last false", "the last true", "never false")
}

func TestAllRunsTasksInTheCallersPlaceAndWaitsForThem(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		c := loop.Case{World: &looptest.ScriptedWorld{}}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 1}, j.asks("before", c, 1))
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 3}, j.asks("after", c, 1))
			t.Reorder(loop.Order{Class: loop.Faults, Priority: 2})
			t.All(j.asks("a", c, 1), j.asks("b", c, 2), func(t *loop.T) {
				t.Await(func() bool { return false })
				j = append(j, "given up")
			})
			j = append(j, "all")
		})
		j.want(t, "before", "a", "b", "b", "after", "given up", "all")
	})
}

func TestACallerMayAskForRunsWithinEachAndLeaveIt(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		w := &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) { time.Sleep(time.Duration(200-r.Case.Seed) * time.Second) }}
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			for c, r := range t.Each(seeds(loop.Case{World: w}, 0, 50)) {
				inner := t.One(loop.Case{World: w, Seed: 100 + c.Seed})
				if j = append(j, fmt.Sprint(c.Seed, r.Seed, inner.Seed)); len(j) == 2 {
					break
				}
			}
		})
		j.want(t, "0 0 100", "1 1 101")
		if runs != 4 {
			t.Errorf("got %d runs, want only the 4 that the task has received", runs)
		}
	})
}

func TestOneFailureIsAnalysedAtATime(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		var triage looptest.TriageLog
		c := loop.Case{World: costing(900)}
		analyses := func(name string) loop.Task {
			return func(t *loop.T) {
				t.Analyse(func() {
					j.note(name, t.One(c))
					j.note(name, t.One(c))
					id := t.Report(loop.Violation{Check: name}).ID // a report within an analysis does not wait for that analysis
					j = append(j, fmt.Sprint("finding ", id, " ", t.IsAnalysing()))
				})
			}
		}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Triage = triage.Record
			t.All(analyses("a"), analyses("b"))
			j = append(j, fmt.Sprint(t.IsAnalysing()))
		})
		j.want(t, "a", "a", "finding a true", "b", "b", "finding b true", "false")
	})
}

func TestOnlyAnIncompleteViolationWaitsForAnotherAnalysis(t *testing.T) {
	var j journal
	looptest.Do(t, 1, func(t *loop.T) {
		t.Triage = func(_ *loop.T, v loop.Violation) loop.Disposition {
			j = append(j, v.Check)
			return loop.Disposition{}
		}
		t.Spawn(in(loop.Fields), func(t *loop.T) { t.Report(loop.Violation{Check: "incomplete"}) })
		t.Spawn(in(loop.Upgrades), func(t *loop.T) { t.Report(loop.Violation{Check: "complete", About: &finding.Report{}}) })
		t.Analyse(func() { j.note("analysis", t.One(loop.Case{World: costing(900)})) })
	})
	j.want(t, "complete", "analysis", "incomplete")
}

func TestAnAnalysisHasItsOwnShare(t *testing.T) {
	var j journal
	c := loop.Case{World: costing(900)}
	looptest.Do(t, 1, func(t *loop.T) {
		t.Spawn(in(loop.Fields), j.asks("field", c, 20))
		t.Reorder(in(loop.Filler))
		t.Analyse(func() { j.asks("analysis", c, 5)(t) })
		j.asks("filler", c, 5)(t)
	})
	if j[:9].count("analysis") != 3 || j[:15].count("analysis") != 5 || j[:25].count("filler") != 1 {
		t.Errorf("got %q, want a third of the runs for the analysis, and few for the task afterwards", j)
	}
}

func TestAnAnalysisWhoseConditionNeverHoldsEndsBeforeTheNextBegins(t *testing.T) {
	var j journal
	looptest.Do(t, 1, func(t *loop.T) {
		t.Spawn(in(loop.Fields), func(t *loop.T) { t.Analyse(func() { j = append(j, "second") }) })
		t.Analyse(func() {
			t.Await(func() bool { return false })
			j = append(j, "first")
		})
	})
	j.want(t, "first", "second")
}

func TestCheckStopsTheLoopWithTheFirstError(t *testing.T) {
	var j journal
	first, c := errors.New("the build fails"), loop.Case{World: &looptest.ScriptedWorld{}}
	err := new(loop.Loop).Do(t.Context(), func(t *loop.T) {
		for _, err := range []error{nil, first, errors.New("a consequence")} {
			j.note(fmt.Sprint(t.Check(err), t.Stopped()), t.One(c))
		}
	})
	if j.want(t, "true false", "no false true", "no false true"); !errors.Is(err, first) {
		t.Errorf("got the error %v, want %v", err, first)
	}
}

// With several jobs, the cases of the other task have run by the time of the stop.
func TestAfterStopOnlyAnAnalysisGetsResults(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		slow, quick := loop.Case{World: withInputs("")}, loop.Case{World: &looptest.ScriptedWorld{}}
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), func(t *loop.T) {
				for _, r := range t.Run(quick, quick) {
					j.note("other", r)
				}
			})
			j.note("found", t.One(slow))
			t.Stop()
			t.Analyse(func() { j.note("analysis", t.One(quick)) })
		})
		if j.want(t, "found", "no other", "no other", "analysis"); runs != 2 {
			t.Errorf("got %d runs, want 2", runs)
		}
	})
}

func TestRunsCountsNoResultFromAJournalAndNoAbortedRun(t *testing.T) {
	invalid := errors.New("the scenario is invalid")
	broken := loop.FixedWorld(func(loop.Case) loop.CaseResult { return loop.Skipped(invalid) })
	l := &loop.Loop{Runs: 5}
	var results []loop.CaseResult
	err := l.Do(t.Context(), func(t *loop.T) {
		results = t.Run(loop.Case{World: costing(1)}, loop.Case{World: broken}, loop.Case{World: costing(loop.CostOf(loop.OperatorStart, 0))})
	})
	if err != nil || l.Runs != 6 || !errors.Is(results[1].Err, invalid) || results[2].Aborted() {
		t.Errorf("got %d runs, %+v and %v, want one more run, and the error only in its result", l.Runs, results, err)
	}
}

func failingTask(*loop.T) { panic("the corpus is empty") }

func TestThePanicOfATaskNamesItsFunction(t *testing.T) {
	for name, first := range map[string]loop.Task{
		"the first task": failingTask,
		"a spawned task": func(t *loop.T) { t.Spawn(in(loop.Fields), failingTask) },
		"after a run": func(t *loop.T) {
			t.One(loop.Case{World: &looptest.ScriptedWorld{}})
			failingTask(t)
		},
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.HasPrefix(got, "the corpus is empty\n") || !strings.Contains(got, "loop_test.failingTask(") {
					t.Errorf("got the panic %q, want its value and then a stack with failingTask", got)
				}
			}()
			looptest.Do(t, 1, first)
		})
	}
}
