package campaign

import (
	"context"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// doubtAfterTheStop returns the doubt about a failure that a stopped search has not repeated.
func doubtAfterTheStop(t *testing.T, ref *doubt.Reference, faults int) string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	st := &Stages{Scope: stop.NewScope(ctx), Triage: &triage.Triage{}}
	cancel()
	f := finding.New(&finding.Evidence{Searched: &finding.Searched{}})
	f.Schedule = make(fault.Schedule, faults)
	doubter{st, ref}.judge(&loop.Violation{About: &finding.Report{}}, f)
	return f.Doubt
}

func TestAFailureWithoutARunHasTheDoubtOfItsSample(t *testing.T) {
	const want = "an answer from db"
	if got := doubtAfterTheStop(t, &doubt.Reference{Obstacle: &doubt.Obstacle{Doubt: doubt.Doubt{Needs: want}}}, 0); got != want {
		t.Errorf("expected the doubt of the sample, found %q", got)
	}
}

func TestAFailureWithoutARunIsUndoubtedOnlyWithOneFault(t *testing.T) {
	for faults, want := range []string{"", "", "more time to tell which of its faults it needs"} {
		if got := doubtAfterTheStop(t, &doubt.Reference{}, faults); got != want {
			t.Errorf("%d faults: expected the doubt %q, found %q", faults, want, got)
		}
	}
}

func TestAViolationThatNothingCanDescribeFailsTheSearch(t *testing.T) {
	for _, w := range []loop.World{loop.FixedWorld(nil), setup.SampleWorld{}} {
		err := new(loop.Loop).Do(t.Context(), func(task *loop.T) {
			task.Triage = new(Stages).Report
			task.Report(loop.Violation{Case: loop.Case{World: w}, Check: "one-pod"})
		})
		if err == nil || !strings.Contains(err.Error(), "the check one-pod fails") {
			t.Errorf("%T: expected an error that names the check, found %v", w, err)
		}
	}
}
