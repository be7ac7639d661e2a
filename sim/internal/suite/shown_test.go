package suite

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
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
	r := newRecorder(&FaultPlan{Shown: []string{"TestOne"}}, Module{})
	for _, running := range []int{0, 1} {
		r.shownLeft = running
		for range maxRecordedSteps + 1 {
			r.countOperation()
		}
		if got := r.excess(); (got != "") != (running > 0) {
			t.Errorf("with %d shown tests in progress, the excess is %q", running, got)
		}
	}
}
