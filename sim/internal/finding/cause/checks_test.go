package cause

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// metadata is a revision of which only the metadata matter.
type metadata map[string]any

func (metadata) Ref() engine.Ref           { return engine.Ref{} }
func (metadata) Version() uint64           { return 0 }
func (m metadata) Content() map[string]any { return map[string]any{"metadata": map[string]any(m)} }

// The garbage collector's rate limit keeps a correct controller out of a hot loop while its cache has a deleted owner. So a
// hot loop in that state is a violation like any other.
func TestAHotLoopForADeletedOwnerIsAViolation(t *testing.T) {
	child := metadata{"uid": "child", "ownerReferences": []any{map[string]any{"uid": "owner"}}}
	step := func(process, verb, kind string, before, after engine.Revision) engine.Step {
		return engine.Step{
			Point:   engine.Point{Process: process, Verb: verb, Kind: kind},
			Changes: []engine.Change{{Ref: engine.Ref{Kind: kind}, Before: before, After: after}},
		}
	}
	start := []engine.Step{{Point: engine.Point{Process: "op", Verb: "watch", Kind: "App"}}, step(engine.User, "delete", "App", metadata{"uid": "owner"}, nil)}
	turn := []engine.Step{step("op", "create", "Service", nil, child), step("garbage-collector", "delete", "Service", child, nil)}
	r := &run.Result{
		Scenario: &run.LoadedScenario{Scenario: &scenario.Scenario{}},
		Trace:    &engine.Trace{Steps: slices.Concat(start, slices.Repeat(turn, 40)), End: time.Millisecond},
		Checks:   []check.Result{{Name: check.HotLoop}},
	}
	if got := New(r, nil).Violations(r); !slices.Equal(got, []string{check.HotLoop}) {
		t.Errorf("expected a hot loop, found the violations %q", got)
	}
}
