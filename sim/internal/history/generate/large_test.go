package generate_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// A run with more than 2,000 objects is too large.
func TestOperatorThatCreatesTooManyObjects(t *testing.T) { checkTooLarge(t, 2_050) }

func TestOperatorThatCreatesTenThousandObjects(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestOperatorThatCreatesTooManyObjects is the small form")
	}
	checkTooLarge(t, 10_000)
}

func checkTooLarge(t *testing.T, objects int) {
	h := setting{schema: "{type: object, properties: {replicas: {type: integer}}}", operator: operator{shards: objects}}.start(t)
	h.finish().wantFailures()
	h.wantSummary(string(generate.TooLarge))
	large := slices.DeleteFunc(slices.Clone(h.runs), func(r fakeRun) bool { return !slices.Contains(r.Paths(), "spec.replicas") })
	if len(large) > 2 {
		t.Errorf("got %d runs that set the count, want no more once one has shown its effect", len(large))
	}
	if !slices.ContainsFunc(h.runs, func(r fakeRun) bool { return len(r.Steps) > 0 && r.Steps[0].Action == action.Recreate{} }) {
		t.Error("the other histories did not run")
	}
}
