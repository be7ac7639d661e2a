package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestAnUntracedCheckProvesNothing(t *testing.T) {
	e := engine.New(engine.Config{})
	e.Quiesced(0, []protocol.Arrival{{Kind: protocol.Note, Process: "operator", Source: capability.NoteSource, Text: string(capability.QueueTracing)}})
	lacking := runWith(check.Result{Name: "retries", OK: true, Vacuous: true})
	lacking.Scenario.Expect = []check.Check{{Name: "retries", Demand: &check.RetriesBackOff{}}}
	lacking.Trace.MissingCapabilities = e.Trace().MissingCapabilities
	failing := runWith(check.Result{Name: "retries"})
	for name, c := range map[string]struct {
		base, head *run.Result
		want       outcome
	}{
		"seems fixed":     {failing, lacking, untraced},
		"seems broken":    {lacking, failing, untraced},
		"seems unguarded": {lacking, lacking, untraced},
		"another check":   {runWith(check.Result{Name: "ready"}), lacking, proven},
	} {
		if got := judge(c.base, c.head); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
	if review := new(checklint.Analysis).Review(lacking, checklint.Generated); len(review.Warnings) != 1 {
		t.Errorf("want one warning, even in a generated scenario, got %+v", review)
	}
}
