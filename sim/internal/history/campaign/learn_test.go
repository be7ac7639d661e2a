package campaign

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

func TestNoOpUpdatesAreReportedOnce(t *testing.T) {
	var run engine.Trace
	for range 9 {
		run.Steps = append(run.Steps, engine.Step{Point: engine.Point{Process: discover.ProgramName, Verb: "update", Kind: "Service", Object: "a/b"}, Outcome: "200"})
	}
	l, sc := &Learner{Stages: &Stages{Log: &render.Log{}}}, &history.Scenario{Name: "gear-created", Sample: &discover.Sample{}}
	if first, second := l.remarks(sc, &run), l.remarks(sc, &run); len(first) != 1 || !strings.Contains(first[0], "no-op updates of the same Service") || second != nil {
		t.Errorf("got %q and %q", first, second)
	}
}
