package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// ReferenceVariants returns a copy of the sample for each field that can refer to a Secret, the
// deepest first, with the required fields set. References in pod specs are skipped.
func TestReferenceVariants(t *testing.T) {
	const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gears.gears.example}
spec:
  group: gears.example
  scope: Namespaced
  names: {kind: Gear, plural: gears, singular: gear, listKind: GearList}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [teeth]
              properties:
                teeth: {type: integer}
                tokenSecretRef: &ref {type: object, required: [name], properties: {name: {type: string}, key: {type: string}}}
                writeKeyToSecretRef: *ref
                pod: {type: object, properties: {containers: {type: array, items: {type: object, properties: {secretRef: *ref}}}}}
                sidecars: {type: array, items: {type: object, properties: {terminationMessagePolicy: {type: string}, bootSecretRef: *ref}}}
                envFrom: {type: array, items: {type: object, properties: {otherSecretRef: *ref}}}
                stores:
                  type: array
                  items:
                    type: object
                    required: [url]
                    properties: {url: {type: string}, keySecretRef: *ref, oldSecretRef: *ref}`
	kind := objects.Parse("", []byte(definition))[0]
	s := &Sample{RepositoryObject: objects.Parse("", []byte("{apiVersion: gears.example/v1, kind: Gear, metadata: {name: one}, spec: {teeth: 12}}"))[0]}
	all := s.ReferenceVariants(kind)
	fields := make([]string, 0, len(all))
	for _, other := range all {
		fields = append(fields, other.ReferenceField)
	}
	if want := []string{"spec.stores.keySecretRef", "spec.tokenSecretRef"}; !slices.Equal(fields, want) {
		t.Fatalf("want variants with %v, got %v", want, fields)
	}
	spec, _ := all[0].RepositoryObject.Object["spec"].(map[string]any)
	if named := objects.ReferencedBy(spec, "default"); spec["teeth"] != int64(12) || len(named) != 1 || named[0].GetName() != "example-keysecretref" {
		t.Errorf("want the teeth of the sample and one Secret, got %v", spec)
	}
	s.RepositoryObject.Object["spec"] = spec
	if again := s.ReferenceVariants(kind); len(again) != 1 || again[0].ReferenceField != "spec.tokenSecretRef" {
		t.Errorf("want no variant for a field that the sample has, got %d", len(again))
	}
	// If the sample sets just one of several mutually exclusive fields, the copy replaces that
	// field.
	free := objects.Parse("", []byte(strings.Replace(definition, "required: [teeth]", "nullable: false", 1)))[0]
	s.RepositoryObject.Object["spec"] = map[string]any{"pod": map[string]any{}}
	other, _ := s.ReferenceVariants(free)[0].RepositoryObject.Object["spec"].(map[string]any)
	if _, has := other["pod"]; has || other["stores"] == nil {
		t.Errorf("want stores and no pod, got %v", other)
	}
}
