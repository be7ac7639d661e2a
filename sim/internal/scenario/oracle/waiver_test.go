package oracle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

func TestWaiverCovers(t *testing.T) {
	const field = "spec.containers[web].image"
	for pattern, want := range map[string]bool{
		field: true, "spec": true, "spec.containers": true, "spec.containers[*].image": true, "*.image": true,
		"spec.contain": false, "spec.containers[db]": false, "image": false, field + ".tag": false,
	} {
		if got := (Waiver{Kind: "Site", Field: pattern}).Covers("Site.example.com", field); got != want {
			t.Errorf("%s: got %v, want %v", pattern, got, want)
		}
	}
}

func TestWithoutWaived(t *testing.T) {
	secret := statetest.Decode(t, "kind: Secret, metadata: {name: s, labels: {a: b}}, data: {password: a, user: b}, env: [{name: a, value: x}], status: {conditions: [{type: A, status: 'True'}, {type: B, status: 'True'}]}")
	got := WithoutWaived([]map[string]any{secret, statetest.Decode(t, "kind: Job")}, []Waiver{
		{Kind: "Job"}, {Field: "metadata"}, {Kind: "Secret", Field: "data.password"}, {Field: "env[*].value"}, {Field: "status.conditions[A]"},
	})
	want := statetest.Decode(t, "kind: Secret, metadata: {name: s}, data: {user: b}, env: [{name: a}], status: {conditions: [{type: B, status: 'True'}]}")
	if diff := cmp.Diff([]map[string]any{want}, got); diff != "" || jsonobj.Field(secret, "data", "password") == nil {
		t.Errorf("want the argument unchanged, and (-want +got):\n%s", diff)
	}
}
