package discover

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A sample is valid only if the API server accepts it and prunes nothing.
func TestValidateCustom(t *testing.T) {
	kind := objects.Parse("kind.yaml", []byte(`apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gears.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Gear, plural: gears}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {teeth: {type: integer, minimum: 3}}}}}}
`))[0]
	for spec, want := range map[string]string{"teeth: 3": "", "teeth: 2": "greater than or equal to 3", "teeth: 3, colour: red": `unknown field "spec.colour"`} {
		gear := objects.Parse("gear.yaml", []byte("{apiVersion: example.com/v1, kind: Gear, metadata: {name: a}, spec: {"+spec+"}}"))
		if len(gear) != 1 {
			t.Fatalf("%s is not an object", spec)
		}
		err := objects.ValidateCustom(kind, gear[0])
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", spec, want, err)
		}
	}
}
