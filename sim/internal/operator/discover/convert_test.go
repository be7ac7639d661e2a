package discover

import (
	"reflect"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A reference gets apiGroup in place of apiVersion only where the storage version's schema requires
// it.
func TestConvertReferences(t *testing.T) {
	kind := objects.ParseConcrete("", []byte(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  group: other.example
  names: {kind: House}
  versions:
  - {name: v1}
  - name: v2
    storage: true
    schema: {openAPIV3Schema: {properties: {spec: {properties: {
      door: {properties: {apiGroup: {type: string}, kind: {type: string}}},
      rooms: {items: {properties: {apiGroup: {type: string}}}},
      roof: {properties: {apiVersion: {type: string}}}}}}}}`))[0]
	house := objects.ParseConcrete("", []byte(`{apiVersion: other.example/v1, kind: House, spec: {
  door: {apiVersion: door.example/v1, kind: Door}, rooms: [{apiVersion: v1}], roof: {apiVersion: roof.example/v1}}}`))[0]
	want := map[string]any{
		"door": map[string]any{"apiGroup": "door.example", "kind": "Door"}, "rooms": []any{map[string]any{"apiGroup": ""}}, "roof": map[string]any{"apiVersion": "roof.example/v1"},
	}
	if diff := cmp.Diff(want, objects.ToStorageVersion(kind, house).Object["spec"]); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A placeholder in a Secret's data is encoded, because the API server would reject it.
func TestEncodeSecretData(t *testing.T) {
	o := objects.Parse("a.md", []byte(`{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {token: <your token>, name: YW5u}}`))[0]
	if objects.ValidateBuiltin(o) == nil {
		t.Fatal("want the Secret to be invalid before encoding")
	}
	if o = objects.EncodeSecretData(o); objects.ValidateBuiltin(o) != nil || !reflect.DeepEqual(o.Object["data"], map[string]any{"token": "PHlvdXIgdG9rZW4+", "name": "YW5u"}) {
		t.Errorf("want a valid Secret, got %v: %v", o.Object["data"], objects.ValidateBuiltin(o))
	}
}
