package replay

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

func TestOnlyAGreenRunMentionsFailingReconciles(t *testing.T) {
	queue := func(op string) engine.Note {
		return engine.Note{Process: "operator", Source: "q", Op: op, Key: "default/a"}
	}
	logged := engine.Note{Process: "operator", Source: lockstep.SourceLog, Op: "error", Text: "no\noil"}
	reconcile := []engine.Note{queue(lockstep.QueueGet), queue(lockstep.QueueRateLimited), logged, queue(lockstep.QueueDone)}
	r := &run.Result{Story: &run.Story{Scenario: &story.Scenario{}}, Trace: &engine.Trace{Notes: slices.Repeat(reconcile, 3)}}
	r.Story.Metadata.Name = "shop"
	want := []string{"shop passes, but the last 3 reconciles of default/a in operator failed: no oil"}
	if got := failingRemark(r); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
	if r.Checks = []check.Result{{Name: "ready"}}; failingRemark(r) != nil {
		t.Error("want no remark for a red run")
	}
}
