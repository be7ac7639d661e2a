package recorder

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

func TestATraceKeepsOnlyTheTurnsOfShownTests(t *testing.T) {
	var shown shownTrace
	var trace engine.Trace
	for turn, isShown := range []bool{false, true, false, false, false, true} {
		trace.Steps = append(trace.Steps, engine.Step{At: time.Duration(turn)})
		shown.endTurn(&trace, isShown)
	}
	var kept []time.Duration
	for _, step := range trace.Steps {
		kept = append(kept, step.At)
	}
	if want := []time.Duration{1, 2, 5}; !slices.Equal(kept, want) {
		t.Errorf("the trace has the turns %d, want %d", kept, want)
	}
}

func TestOnlyTheStepsOfShownTestsAreLimited(t *testing.T) {
	r := New(&suite.FaultPlan{Shown: []string{"TestOne"}}, suite.Module{})
	for _, running := range []int{0, 1} {
		r.shownLeft = running
		for range suite.MaxRecordedSteps + 1 {
			r.countOperation()
		}
		if got := r.Excess(); (got != "") != (running > 0) {
			t.Errorf("with %d shown tests in progress, the excess is %q", running, got)
		}
	}
}
