package oracle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// A contentOnly is an engine.Revision that has only content.
type contentOnly struct {
	engine.Revision
	content map[string]any
}

func (r contentOnly) Content() map[string]any { return r.content }

// An object that is being deleted is not part of the final state.
func TestFinalState(t *testing.T) {
	wrote := func(name string, metadata map[string]any) engine.Change {
		return engine.Change{Ref: engine.Ref{Kind: "House", Name: name}, After: contentOnly{content: map[string]any{"kind": "House", "metadata": metadata}}}
	}
	run := &engine.Trace{Steps: []engine.Step{{Point: engine.Point{Process: "operator"}, Changes: []engine.Change{
		wrote("kept", nil), wrote("stuck", map[string]any{"deletionTimestamp": "2030-01-01T00:00:00Z"}),
	}}}}
	if all := FinalState("operator", []*engine.Trace{run, run}); len(all) != 1 {
		t.Errorf("want one House, got %v", all)
	}
}

func TestCommon(t *testing.T) {
	a := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(1), "list": []any{"x", "y"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	b := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(2), "list": []any{"x"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	got, _ := Common(a, b)
	if diff := cmp.Diff(map[string]any{"kind": "A", "off": false, "version": "1.48", "net": "10.0.0.0/8"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
