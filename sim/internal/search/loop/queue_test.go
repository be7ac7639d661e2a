package loop_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// The fields have four times the share of the faults.
func TestClassesGetTheirSharesOfTheCost(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		for _, test := range []struct{ fieldCost, faultCost, faultsIn40 int }{{900, 900, 8}, {3600, 900, 20}, {900, 2700, 3}} {
			var j journal
			looptest.Do(t, jobs, func(t *loop.T) {
				t.Spawn(in(loop.Fields), j.asks("field", loop.Case{World: costing(test.fieldCost)}, 40))
				t.Spawn(in(loop.Faults), j.asks("fault", loop.Case{World: costing(test.faultCost)}, 40))
			})
			if got := j[:40].count("fault"); got != test.faultsIn40 || len(j) != 80 {
				t.Errorf("%+v: got %d faults among the first 40 of %d runs", test, got, len(j))
			}
		}
	})
}

func TestAClassSavesNothingUp(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		c := loop.Case{World: costing(900)}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), j.asks("field", c, 60))
			t.Await(func() bool { return len(j) == 30 })
			t.Spawn(in(loop.Faults), j.asks("fault", c, 20))
		})
		if got := j[30:45].count("fault"); got != 3 {
			t.Errorf("got %d faults among the 15 runs after their start, want a fifth: %q", got, j[30:45])
		}
	})
}

func TestHistoriesWaitForFieldsAndActions(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		for _, class := range []loop.Class{loop.Fields, loop.Actions} {
			var j journal
			c := loop.Case{World: costing(900)}
			looptest.Do(t, jobs, func(t *loop.T) {
				t.Spawn(in(loop.Histories), j.asks("history", c, 20))
				t.Spawn(in(loop.Faults), j.asks("fault", c, 40))
				t.Spawn(in(class), j.asks("first pass", c, 12))
			})
			first := slices.Index(j, "history")
			if before := j[:first]; before.count("first pass") != 12 || before.count("fault") < 3 {
				t.Errorf("class %d: got %q before the first history, want the whole first pass and some faults", class, before)
			}
			if after := j[first : first+10]; after.count("fault") != 4 {
				t.Errorf("class %d: got %q from the first history on, want 40 %% faults", class, after)
			}
		}
	})
}

func TestFirstPrecedesAllOtherClasses(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		looptest.Do(t, jobs, func(t *loop.T) {
			for class := loop.Analysis; class <= loop.Filler; class++ {
				t.Spawn(in(class), j.asks("other", loop.Case{World: costing(100)}, 1))
			}
			t.Spawn(loop.Order{Class: loop.First, Priority: 9}, j.asks("first", loop.Case{World: costing(100_000)}, 3))
		})
		j[:4].want(t, "first", "first", "first", "other")
	})
}

func TestAClassGoesByPriorityThenTurnThenArrival(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		c := loop.Case{World: &looptest.ScriptedWorld{}}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 2}, j.asks("last", c, 1))
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 1, Turn: 7}, j.asks("asked first", c, 2))
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 1, Turn: 7}, j.asks("asked second", c, 1))
			t.Spawn(loop.Order{Class: loop.Faults, Priority: 1, Turn: 3}, j.asks("early turn", c, 1))
		})
		j.want(t, "early turn", "asked first", "asked first", "asked second", "last")
	})
}

// The number of jobs decides how far Each has read ahead when its caller changes the order.
func TestReorderAppliesFromTheNextCall(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		c := loop.Case{World: &looptest.ScriptedWorld{}}
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(loop.Order{Priority: 1}, j.asks("other", c, 1))
			for _, r := range t.Each(seeds(c, 0, 3)) {
				j.note("each", r)
				t.Reorder(loop.Order{Priority: 2})
			}
			j.note("one", t.One(c))
		})
		j.want(t, "each", "each", "each", "other", "one")
	})
}

func TestABudgetLimitsItsCases(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		w, budget := &looptest.ScriptedWorld{}, &loop.Budget{Limit: 5}
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			j.asks("paid", loop.Case{World: w, Budget: budget, Units: 2}, 4)(t)
			j.asks("free", loop.Case{World: w}, 1)(t)
		})
		j.want(t, "paid", "paid", "paid", "no paid", "free")
		if budget.Spent != 6 || runs != 4 {
			t.Errorf("got %d units in %d runs, want 6 in 4", budget.Spent, runs)
		}
	})
}

// The shares make the case of Fields due first, although its priority is the later one.
func TestALowerOrderHasTheFirstClaimOnABudget(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		for _, test := range []struct {
			limit int
			moot  bool
			want  []string
		}{{1, false, []string{"no late", "urgent"}}, {2, false, []string{"late", "urgent"}}, {1, true, []string{"late", "no urgent"}}} {
			var j journal
			late := loop.Case{World: &looptest.ScriptedWorld{}, Budget: &loop.Budget{Limit: test.limit}, Units: 1}
			urgent := late
			urgent.Moot = func() bool { return test.moot }
			looptest.Do(t, jobs, func(t *loop.T) {
				t.Spawn(loop.Order{Class: loop.Fields, Priority: 2}, j.asks("late", late, 1))
				t.Spawn(loop.Order{Class: loop.Actions, Priority: 1}, j.asks("urgent", urgent, 1))
			})
			j.want(t, test.want...)
		}
	})
}

func TestAMootCaseGetsNoResultAndCostsNothing(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		c := loop.Case{World: &looptest.ScriptedWorld{}, Budget: &loop.Budget{Limit: 9}, Units: 1, Moot: func() bool { return len(j) >= 2 }}
		runs := looptest.Do(t, jobs, j.asks("run", c, 4))
		j.want(t, "run", "run", "no run", "no run")
		if c.Budget.Spent != 2 || runs != 2 {
			t.Errorf("got %d units in %d runs, want 2 in 2", c.Budget.Spent, runs)
		}
	})
}
