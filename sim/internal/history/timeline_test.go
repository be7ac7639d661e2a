package history

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// The operator creates a tenant's namespace, so objects in that namespace are created after the
// tenant.
func TestNamespaceCreatedByTheOperator(t *testing.T) {
	all := objects.Parse("", []byte(`
{apiVersion: gears.example/v1, kind: Tenant, metadata: {name: mill}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: mill}}`))
	all[0].Cluster = true
	sample := discover.Sample{RepositoryObject: all[0], Related: all[1:]}
	o := &discover.Operator{Samples: []discover.Sample{sample}}
	if found := o.InitialObjects(); len(found) != 2 || found[0].GetName() != "default" {
		t.Errorf("want only the namespace default and the node, got %v", found)
	}
	text, err := (&Scenario{Name: "tenant", Sample: &sample, Operator: o}).YAML()
	if err != nil || !strings.Contains(string(text), "namespace: mill\n  at: 2m") {
		t.Errorf("want the ConfigMap after the tenant, got %v\n%s", err, text)
	}
	within := discover.Sample{RepositoryObject: all[1], Related: all}
	if text, err = (&Scenario{Name: "map", Sample: &within, Operator: o}).YAML(); err != nil || !strings.Contains(string(text), "name: mill\n  at: 20s") || !strings.Contains(string(text), "namespace: mill\n  at: 25s") {
		t.Errorf("want the ConfigMap to be created after the Tenant, got %v\n%s", err, text)
	}
}

// Objects that a sample refers to are created before it, and objects that refer to it after it.
func TestOrderOfRelatedObjects(t *testing.T) {
	all := objects.Parse("", []byte(`
{apiVersion: gears.example/v1, kind: Gear, metadata: {generateName: small-}, spec: {oil: castor}}
---
{apiVersion: v1, kind: Secret, metadata: {name: castor}}
---
{apiVersion: gears.example/v1, kind: Mill, metadata: {name: mill}, spec: {gears: [{ref: {name: small}}]}}`))
	text, err := (&Scenario{Name: "gear", Sample: &discover.Sample{RepositoryObject: all[0], Related: all[1:]}, Operator: &discover.Operator{}}).YAML()
	if err != nil {
		t.Fatal(err)
	}
	at := -1
	for _, want := range []string{"name: castor\n", "at: 20s", "name: small\n", "at: 30s", "name: mill\n", "at: 31s"} {
		if next := strings.Index(string(text), want); next <= at {
			t.Errorf("want %q after the preceding parts:\n%s", want, text)
		} else {
			at = next
		}
	}
}

// The sample of the previous release exists before the operator starts, unless that release had
// mutating webhooks. The current sample is then applied over it.
func TestUpgrade(t *testing.T) {
	for _, hadWebhooks := range []bool{false, true} {
		o := findWidgets(t)
		o.Samples[0].Previous = &discover.PreviousSpec{
			Release: "v1.0.0", Spec: map[string]any{"size": 2}, Patch: map[string]any{"size": 1, "colour": nil}, HadWebhooks: hadWebhooks,
		}
		text := render(t, o)["widget-upgraded"]
		wantAll(t, text, "of release v1.0.0, then", "    spec:\n      size: 2\n", "spec:\n        colour: null\n", "size: 1\n    name: default/example")
		if strings.Contains(text, "name: created") != hadWebhooks || strings.Contains(text, "objects:\n  - apiVersion: operator.example/v1") == hadWebhooks {
			t.Errorf("want the user to create the Widget: %v, got\n%s", hadWebhooks, text)
		}
	}
}
