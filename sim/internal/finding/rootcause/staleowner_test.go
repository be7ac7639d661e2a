package rootcause

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// metadata is a revision of which only the metadata matter.
type metadata map[string]any

func (metadata) Ref() engine.Ref           { return engine.Ref{} }
func (metadata) Version() uint64           { return 0 }
func (m metadata) Content() map[string]any { return map[string]any{"metadata": map[string]any(m)} }

func TestLoopForADeletedOwnerIsNoViolation(t *testing.T) {
	owner := metadata{"uid": "a"}
	watch := engine.Step{Point: engine.Point{Process: "op", Verb: "watch", Kind: "App"}}
	deletion := engine.Step{Point: engine.Point{Process: engine.User, Verb: "delete", Kind: "App"}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "App"}, Before: owner}}}
	event := engine.Step{Point: engine.Point{Process: "op", Verb: engine.VerbDeliver, Kind: "App", Detail: engine.Deleted}, Revision: owner}
	loop := func(ownerUID string, times int) []engine.Step {
		child := metadata{"uid": "c", "ownerReferences": []any{map[string]any{"uid": ownerUID}}}
		return slices.Repeat([]engine.Step{
			{Point: engine.Point{Process: "op", Verb: "create", Kind: "Service"}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Service"}, After: child}}},
			{Point: engine.Point{Process: "garbage-collector", Verb: "delete", Kind: "Service"}, Changes: []engine.Change{{Ref: engine.Ref{Kind: "Service"}, Before: child}}},
		}, times)
	}
	for name, c := range map[string]struct {
		before, loop []engine.Step
		want         []string
	}{
		"the event is late":         {[]engine.Step{watch, deletion}, loop("a", 40), nil},
		"the event has arrived":     {[]engine.Step{watch, deletion, event}, loop("a", 40), []string{check.HotLoop}},
		"the watch has begun anew":  {[]engine.Step{watch, deletion, watch}, loop("a", 40), []string{check.HotLoop}},
		"the owner is not watched":  {[]engine.Step{deletion}, loop("a", 40), []string{check.HotLoop}},
		"the owner exists":          {[]engine.Step{watch}, loop("a", 40), []string{check.HotLoop}},
		"another owner is served":   {[]engine.Step{watch, deletion}, loop("b", 40), []string{check.HotLoop}},
		"something else is looping": {[]engine.Step{watch, deletion}, loop("a", 2), []string{check.HotLoop}},
	} {
		t.Run(name, func(t *testing.T) {
			r := &simrun.Result{
				Story:  &simrun.Story{Scenario: &story.Scenario{}},
				Trace:  &engine.Trace{Steps: slices.Concat(c.before, c.loop), End: time.Millisecond},
				Checks: []check.Result{{Name: check.HotLoop}},
			}
			if got := New(r, nil).Violations(r); !slices.Equal(got, c.want) {
				t.Errorf("expected the violations %q, found %q", c.want, got)
			}
		})
	}
}
