package workload

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

// Replica counts, versions and volume sizes are edited at any depth of the spec.
func TestEdits(t *testing.T) {
	kind := discover.ParseObjects("", []byte(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: houses.example}, spec: {group: example, versions: [{name: v1,
		schema: {openAPIV3Schema: {properties: {spec: {properties: {color: {type: string, enum: [red, blue]}, paused: {type: boolean}, version: {type: string, enum: [v1, v2, v3]}, roof: {x-kubernetes-validations: [{rule: self == oldSelf}]}}}}}}}]}}`))[0]
	for spec, want := range map[string][]edit{
		"{color: red, paused: false}": {{"color", "color", "blue"}, {"version", "version", "v1"}, {"paused", "paused", true}},
		"{color: blue, floors: [{pods: {replicas: 1, image: 'house:1.9'}}], roof: {image: a}, disk: {storage: 2Gi}}": {
			{"replicas", "floors", []any{map[string]any{"pods": map[string]any{"replicas": int64(2), "image": "house:1.9"}}}},
			{"image", "floors", []any{map[string]any{"pods": map[string]any{"replicas": int64(1), "image": "house:1.10"}}}},
			{"storage", "disk", map[string]any{"storage": "4Gi"}},
			{"color", "color", "red"}, {"version", "version", "v1"},
		},
		"{version: v2}": {{"version", "version", "v3"}, {"color", "color", "red"}, {"paused", "paused", true}},
		"{image: house, color: red, paused: true}": {{"image", "image", "house:next"}, {"color", "color", "blue"}, {"version", "version", "v1"}, {"paused", "paused", false}},
	} {
		sample := discover.ParseObjects("", []byte("{apiVersion: example/v1, kind: House, spec: "+spec+"}"))[0]
		if diff := cmp.Diff(want, edits(kind, sample), cmp.AllowUnexported(edit{})); diff != "" {
			t.Errorf("of %s (-want +got):\n%s", spec, diff)
		}
	}
}
