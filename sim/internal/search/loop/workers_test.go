package loop_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// The other workers run the cases of the fields while the first task asks for one run after another.
func TestWorkersStayBusyBesideASequentialTask(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		const rounds = 6
		var j journal
		c, start := loop.Case{World: withInputs("")}, time.Now()
		runs := looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), j.asks("field", c, rounds*(jobs-1)))
			for range rounds {
				t.One(c)
			}
		})
		if took := time.Since(start); runs != rounds*jobs || took != rounds*time.Second {
			t.Errorf("got %d runs of a second in %v, want %d in %d s", runs, took, rounds*jobs, rounds)
		}
	})
}

func TestWorkersRunOnlySoFarAhead(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		w, ahead := withInputs(""), 0
		looptest.Do(t, jobs, func(t *loop.T) {
			t.Spawn(in(loop.Fields), new(journal).asks("field", loop.Case{World: w}, 200))
			t.One(loop.Case{World: &looptest.ScriptedWorld{Script: func(*looptest.ScriptedRun) { time.Sleep(time.Hour) }}})
			ahead = len(w.Begun())
		})
		if want := map[int]int{1: 0, 2: 48, 8: 64}[jobs]; ahead != want {
			t.Errorf("got %d results that wait for their turn, want %d", ahead, want)
		}
	})
}

// A record is all that the tasks of a search have seen.
type record struct {
	Results, Findings []string
	Runs              int
}

// A busySearch has tasks of all classes that share cases, a budget, and a world that changes.
type busySearch struct {
	record
	world  *looptest.ScriptedWorld
	budget loop.Budget

	mu sync.Mutex
	// lengths draws how long each run takes. most is the highest number of runs that were in progress at once.
	lengths       *rand.Rand
	running, most int
}

func (s *busySearch) script(r *looptest.ScriptedRun) {
	s.mu.Lock()
	s.running++
	s.most = max(s.most, s.running)
	length := time.Duration(1+s.lengths.IntN(1000)) * time.Millisecond
	s.mu.Unlock()
	time.Sleep(length)
	s.mu.Lock()
	s.running--
	s.mu.Unlock()
	r.Result.Cost, r.Result.Digest = 100+int(r.Case.Seed*37%900), r.Inputs
	r.Check(fmt.Sprint("check ", r.Case.Seed), r.Case.Seed%41 != 7)
}

// observe records a result. Some results show that the world lacks something.
func (s *busySearch) observe(_ *loop.T, c loop.Case, r loop.CaseResult) (again bool) {
	s.Results = append(s.Results, fmt.Sprint(c.Seed, r.Status, r.Digest))
	if again = !r.Aborted() && c.Seed%97 == 50 && len(s.world.Inputs) < 3; again {
		s.world.Inputs += "+"
	}
	return again
}

// tries returns a task that shrinks and reports the failures among some cases. Each failure leads to another task.
func (s *busySearch) tries(c loop.Case, first, n int) loop.Task {
	return func(t *loop.T) {
		for c, r := range t.Each(seeds(c, first, n)) {
			if !r.Red() {
				continue
			}
			t.Analyse(func() {
				t.Run(slices.Collect(seeds(loop.Case{World: s.world}, int(c.Seed)+1, 3))...)
				t.Report(loop.Violation{Case: c, Run: r.Result, Check: r.Failed()[0]})
			})
			t.Spawn(loop.Order{Class: loop.Actions, Turn: -int(c.Seed)}, s.tries(c, int(c.Seed)+2, 4))
		}
	}
}

func (s *busySearch) do(t *loop.T) {
	t.Observe = s.observe
	t.Triage = func(t *loop.T, v loop.Violation) loop.Disposition {
		if s.Findings = append(s.Findings, v.Check); len(s.Findings) == 9 {
			t.Stop()
		}
		return loop.Disposition{}
	}
	free := loop.Case{World: s.world}
	paid := loop.Case{World: s.world, Budget: &s.budget, Units: 1}
	moot := loop.Case{World: s.world, Moot: func() bool { return len(s.Findings) >= 4 }}
	t.Spawn(in(loop.Faults), s.tries(free, 0, 1000))
	t.Spawn(in(loop.Upgrades), s.tries(moot, 20, 100))
	t.Spawn(in(loop.Filler), s.tries(free, 2000, 1000))
	for i := range 12 {
		t.Spawn(loop.Order{Class: []loop.Class{loop.Fields, loop.Histories}[i%2], Priority: i % 3, Turn: i}, s.tries(paid, 9*i, 14))
	}
	s.tries(free, 0, 5)(t)
}

func TestASearchIsTheSameWithAnyNumberOfJobs(t *testing.T) {
	var want record
	for i, jobs := range []int{1, 2, 2, 2, 8, 8, 8} {
		synctest.Test(t, func(t *testing.T) {
			s := &busySearch{budget: loop.Budget{Limit: 120}, lengths: rand.New(rand.NewPCG(uint64(i), 0))}
			s.world = &looptest.ScriptedWorld{Inputs: "+", Script: s.script}
			s.Runs = looptest.Do(t, jobs, s.do)
			if jobs == 1 {
				want = s.record
			}
			if diff := cmp.Diff(want, s.record); diff != "" {
				t.Errorf("(-one job +%d jobs):\n%s", jobs, diff)
			}
			if s.most < jobs || s.most > jobs+1 || s.running != 0 {
				t.Errorf("%d jobs: got up to %d runs at once, and %d after the end", jobs, s.most, s.running)
			}
			if len(s.Findings) < 9 || s.budget.Spent != s.budget.Limit || s.world.Inputs != "+++" || s.Runs >= len(s.Results) {
				t.Errorf("want a search that stops, spends its budget, changes its world and shares runs, got %q, %+v, %q and %d runs for %d results",
					s.Findings, s.budget, s.world.Inputs, s.Runs, len(s.Results))
			}
		})
	}
}
