package recorder

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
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

func TestATraceKeepsTheLastWriteOfEachObjectBeforeAShownTest(t *testing.T) {
	var shown shownTrace
	var trace engine.Trace
	turns := []struct {
		isShown    bool
		verb, name string
	}{
		{false, engine.Added, "kept"}, {false, engine.Added, "gone"}, {false, engine.Added, "old"}, {false, engine.Modified, "kept"}, {false, engine.Deleted, "gone"},
		{true, engine.Added, "own"}, {false, engine.Modified, "own"}, {false, engine.Deleted, "old"}, {true, engine.Modified, "kept"},
	}
	for i, turn := range turns {
		change := engine.Change{Type: turn.verb, Ref: engine.Ref{Name: turn.name}}
		trace.Steps = append(trace.Steps, engine.Step{At: time.Duration(i), Changes: []engine.Change{change}})
		trace.Notes = append(trace.Notes, engine.Note{At: time.Duration(i), After: len(trace.Steps)})
		shown.endTurn(&trace, turn.isShown)
	}
	var kept []time.Duration
	for _, step := range trace.Steps {
		kept = append(kept, step.At)
	}
	if want := []time.Duration{2, 3, 5, 6, 7, 8}; !slices.Equal(kept, want) {
		t.Errorf("the trace has the turns %d, want %d", kept, want)
	}
	for _, n := range trace.Notes {
		if step := trace.Steps[n.After-1]; step.At != n.At {
			t.Errorf("the note of turn %d follows the step of turn %d", n.At, step.At)
		}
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
