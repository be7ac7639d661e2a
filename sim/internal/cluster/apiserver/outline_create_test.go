package apiserver_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

func TestKnownSchemasGiveTheResultOfAWholeValidation(t *testing.T) {
	const template = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %s.outline.example, uid: uid-%d}
spec:
  group: outline.example
  scope: Cluster
  names: {plural: pins, kind: Pin}
  conversion: {strategy: %s}
  versions:
  - name: v1
    served: true
    storage: true
    selectableFields: [{jsonPath: .color}]
    schema: {openAPIV3Schema: {type: object, properties: {color: %s}}}
`
	all := builtin.Resources()
	rules := all[slices.IndexFunc(all, func(r kind.Resource) bool { return r.Kind == "CustomResourceDefinition" })].Rules
	for schema, isValid := range map[string]bool{"{type: string}": true, "{type: string, format: unknown}": true, "{type: unknown}": false} {
		for i, c := range []struct{ name, conversion string }{{"pins", "None"}, {"pins", "None"}, {"wrong", "None"}, {"pins", "Webhook"}} {
			var definition map[string]any
			if err := yaml.Unmarshal(fmt.Appendf(nil, template, c.name, i, c.conversion, schema), &definition); err != nil {
				t.Fatal(err)
			}
			got, err := outline.Create(rules, definition)
			want, wantErr := rules.Create(definition, nil)
			if fmt.Sprint(err) != fmt.Sprint(wantErr) || i == 0 && isValid != (err == nil) {
				t.Fatalf("%s, %v: got the error %v, and a whole validation gives %v", schema, c, err, wantErr)
			}
			if err != nil {
				continue
			}
			if diff := cmp.Diff([]any{want.Content, want.Warnings}, []any{got.Content, got.Warnings}); diff != "" {
				t.Errorf("%s, %v (-want +got):\n%s", schema, c, diff)
			}
		}
	}
}
