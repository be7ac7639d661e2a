package loop_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// A timed is a search that ends after 25 s, and whose runs are abandoned 20 s later.
type timed struct {
	ctx   context.Context
	start time.Time
}

func newTimed(t *testing.T) timed {
	ctx, release := stop.At(t.Context(), time.Now().Add(25*time.Second), 20*time.Second)
	t.Cleanup(release)
	return timed{ctx, time.Now()}
}

// world returns a world whose runs take some time, unless they are abandoned.
func (s timed) world(length time.Duration) *looptest.ScriptedWorld {
	return &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		aborted := make(chan struct{})
		defer stop.OnAbort(s.ctx, func() { close(aborted) })()
		select {
		case <-time.After(length):
		case <-aborted:
			r.Result = loop.Skipped(nil)
		}
	}}
}

// do executes a task, and fails the test unless the loop ends at the given time.
func (s timed) do(t *testing.T, jobs int, end time.Duration, task loop.Task) {
	t.Helper()
	if err := (&loop.Loop{Jobs: jobs}).Do(s.ctx, task); err != nil || time.Since(s.start) != end {
		t.Errorf("the loop ends after %v with the error %v, want %v and none", time.Since(s.start), err, end)
	}
}

// Each worker is in its third run at the deadline.
func TestAtTheDeadlineRunsInProgressAreHandedOverAndNoneBegins(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		s := newTimed(t)
		w := s.world(10 * time.Second)
		s.do(t, jobs, 30*time.Second, func(t *loop.T) {
			for range 100 {
				t.Spawn(in(loop.Fields), j.asks("run", loop.Case{World: w}, 1))
			}
		})
		// The case that is due does not wait for a worker, so each round may have one more run.
		if begun := len(w.Begun()); j.count("run") != begun || begun < 3*jobs || begun > 3*jobs+2 {
			t.Errorf("got %d results of %d runs, want all those of three rounds", j.count("run"), begun)
		}
	})
}

func TestAfterTheDeadlineOnlyAnAnalysisGoesOnUntilTheAbort(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		s := newTimed(t)
		c := loop.Case{World: s.world(6 * time.Second)}
		s.do(t, jobs, 45*time.Second, func(t *loop.T) {
			j.note("failure", t.One(loop.Case{World: s.world(30 * time.Second)}))
			j.note("further", t.One(c))
			t.Analyse(func() {
				for range 4 {
					j.note("analysis", t.One(c))
				}
			})
		})
		j.want(t, "failure", "no further", "analysis", "analysis", "no analysis", "no analysis")
		if begun := len(c.World.(*looptest.ScriptedWorld).Begun()); begun != 3 {
			t.Errorf("got %d runs of the analysis, want two whole ones and the abandoned one", begun)
		}
	})
}

// The failure of the quick run would otherwise wait for the slow run, which lasts until the abort.
func TestAfterTheDeadlineFinishedRunsComeFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var j journal
		s := newTimed(t)
		s.do(t, 8, 45*time.Second, func(t *loop.T) {
			t.Spawn(loop.Order{Priority: 1}, j.asks("due", loop.Case{World: s.world(26 * time.Second)}, 1))
			t.Spawn(loop.Order{Priority: 2}, func(t *loop.T) { j.note("slow", t.One(loop.Case{World: s.world(time.Hour)})) })
			t.Spawn(loop.Order{Priority: 3}, j.asks("quick", loop.Case{World: s.world(time.Second)}, 1))
		})
		j.want(t, "due", "quick", "no slow")
	})
}

func TestAfterTheDeadlineAnOutdatedRunIsNotRepeated(t *testing.T) {
	forJobs(t, func(t *testing.T, jobs int) {
		var j journal
		s, changing := newTimed(t), withInputs("without the CRD")
		s.do(t, jobs, 30*time.Second, func(t *loop.T) {
			t.Spawn(in(loop.Fields), func(t *loop.T) { j.note("outdated", t.One(loop.Case{World: changing})) })
			t.One(loop.Case{World: s.world(30 * time.Second)})
			changing.Inputs = "with the CRD"
		})
		j.want(t, "no outdated")
	})
}

func TestACallerThatIsNoTaskGetsARunUntilTheAbort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var j journal
		s := newTimed(t)
		for range 2 {
			time.Sleep(30 * time.Second)
			j.note("run", loop.Run(s.ctx, loop.Case{World: &looptest.ScriptedWorld{}}))
		}
		j.want(t, "run", "no run")
	})
}
