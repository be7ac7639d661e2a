package tasktest_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// hiddenMotto returns an operator for which 16 fields have no effect in a survey, and so share a history. Only the
// motto among them should have an effect.
func hiddenMotto() copier {
	op := newCopier()
	op.forgets = "motto"
	for i := range 15 {
		op.ignores = append(op.ignores, fmt.Sprintf("%c", 'a'+i))
	}
	return op
}

func TestAFailingHistoryIsShrunkToTheFieldThatMatters(t *testing.T) {
	op := hiddenMotto()
	c := op.campaign()
	failing, reported := 0, 0 // the runs up to the first failure, and up to its report
	c.world.Script = func(r *looptest.ScriptedRun) {
		if op.script(r); failing == 0 && r.Result.Red() {
			failing = len(c.world.Begun())
			wantEqual(t, 16, len(r.Case.History.Paths()))
		}
	}
	looptest.Do(t, 1, func(t *loop.T) {
		c.upTo(ample)(t)
		t.Await(func() bool { return len(c.Findings) > 0 })
		reported = len(c.world.Begun())
	})
	wantEqual(t, []string{`path-independent: the user sets spec.motto to "one motto"`}, c.findings())
	if f := c.Findings[0]; !f.Run.Red() || reported-failing > 3*12 { // the analysis has a third of the runs
		t.Errorf("got a run that fails %q after %d more runs, want the failing run after a bisection", f.Run.Failed(), reported-failing)
	}
}

func TestAtTheDeadlineAFailureIsReportedAsItIs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, release := stop.After(t.Context(), time.Minute)
		defer release()
		op := hiddenMotto()
		c := op.campaign()
		c.world.Script = func(r *looptest.ScriptedRun) {
			if op.script(r); r.Result.Red() {
				time.Sleep(time.Minute + 2*time.Second) // the run ends when no time is left to shrink it
			}
		}
		if err := new(loop.Loop).Do(ctx, c.upTo(ample)); err != nil || len(c.Findings) != 1 {
			t.Fatalf("got the findings %q and the error %v, want one finding", c.findings(), err)
		}
		if f := c.Findings[0]; len(f.Case.History.Paths()) != 16 || !f.Run.Red() || c.subject.Finished() {
			t.Errorf("got %q, want the history with all 16 fields and its run, from an unfinished search", c.findings())
		}
	})
}
