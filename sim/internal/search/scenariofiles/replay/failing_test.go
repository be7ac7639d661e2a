package replay

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestOnlyAGreenRunMentionsFailingReconciles(t *testing.T) {
	queue := func(op string) engine.Note {
		return engine.Note{Process: "operator", Source: "q", Op: op, Key: "default/a"}
	}
	logged := engine.Note{Process: "operator", Source: protocol.SourceLog, Op: "error", Text: "no\noil"}
	reconcile := []engine.Note{queue(protocol.QueueGet), queue(protocol.QueueRateLimited), logged, queue(protocol.QueueDone)}
	r := &run.Result{Scenario: &run.LoadedScenario{Scenario: &scenario.Scenario{}}, Trace: &engine.Trace{Notes: slices.Repeat(reconcile, 3)}}
	r.Scenario.Metadata.Name = "shop"
	want := []string{"shop passes, but the last 3 reconciles of default/a in operator failed: no oil"}
	if got := failingRemark(r); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
	if r.Checks = []check.Result{{Name: "ready"}}; failingRemark(r) != nil {
		t.Error("want no remark for a red run")
	}
}
