package values

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const shopSchema = `
type: object
required: [size]
x-kubernetes-validations:
  - rule: "!(has(self.left) && has(self.right))"
  - rule: "!has(self.backupCount) || has(self.backupSchedule)"
properties:
  size: {type: integer, minimum: 1}
  image: {type: string}
  left: {type: string}
  right: {type: string}
  backupCount: {type: integer}
  backupSchedule: {type: string}
  mode: {type: string, enum: [A, B, C, D, E], default: A}
  region: {type: string, x-kubernetes-validations: [{rule: self == oldSelf}]}
  code: {type: string, pattern: '^[A-Z]{3}-[0-9]+$'}
  compression: {type: string, description: 'The algorithm, e.g. "gzip" or "zstd".'}
  adminPort: {type: integer}
  metricsPort: {type: integer}
  replaceNodes: {type: array, items: {type: string}}
  storageClassName: {type: string}
  outputSecretName: {type: string}
  serviceLabels: {type: object, additionalProperties: {type: string}}
  nodeSelector: {type: object, additionalProperties: {type: string}}
  password: {type: object, required: [key], properties: {name: {type: string}, key: {type: string}, optional: {type: boolean}}}
  tls:
    type: object
    required: [days]
    properties: {enabled: {type: boolean}, days: {type: integer}, issuer: {type: string}}
  store:
    type: object
    required: [type]
    properties:
      type: {type: string, enum: [Disk, Bucket]}
      disk: {type: object, properties: {label: {type: string}}}
      bucket: {type: object, properties: {region: {type: string}}}
  checks:
    type: object
    additionalProperties:
      type: object
      oneOf: [{required: [http]}, {required: [tcp, banner]}]
      properties:
        banner: {type: string, enum: [hello]}
        retries: {type: integer}
        http: {type: object, properties: {method: {type: string}}}
        tcp: {type: object, properties: {keepAlive: {type: boolean}}}
  users:
    type: array
    x-kubernetes-list-type: map
    x-kubernetes-list-map-keys: [name]
    items: {type: object, required: [name], properties: {name: {type: string}, role: {type: string}}}
`

const shopSpec = `{size: 3, image: "shop:1.9-alpine", left: x, store: {type: Disk, disk: {}}, users: [{name: ann, role: admin}]}`

func TestValues(t *testing.T) {
	fields, _ := checkedFields(t, widgetKind(t, object(shopSchema)), widget(shopSpec), nil)
	for path, want := range map[string]string{
		"spec.size":        `[4, 5, 2]`,
		"spec.image":       `["shop:1.10-alpine", "shop:1.11-alpine"]`,
		"spec.mode":        `[B, C, D, E, A]`,
		"spec.code":        `[AAA-1, BBB-2, CCC-3]`,
		"spec.tls.enabled": `[true, false]`,
	} {
		if diff := cmp.Diff(parse(want), any(valuesOf(fields[path]))); diff != "" {
			t.Errorf("%s: %s", path, diff)
		}
	}
	if f := fields["spec.compression"]; f.Source != delta.FromDescription || f.Values[0].Value != "gzip" {
		t.Errorf("compression = %v from %s", valuesOf(f), f.Source)
	}
	for _, port := range valuesOf(fields["spec.adminPort"]) {
		if contains(valuesOf(fields["spec.metricsPort"]), port) {
			t.Errorf("two fields have the port %v", port)
		}
	}
	if f := fields["spec.size"]; !f.Present || !f.Required || f.Immutable || f.Zero != nil {
		t.Errorf("size = %+v", f)
	}
	if f := fields["spec.region"]; f.Present || f.Required || !f.Immutable || f.Zero.Value != "" {
		t.Errorf("region = %+v", f)
	}
	if diff := cmp.Diff(parse(`{days: 2}`), fields["spec.tls"].Minimal.Value); diff != "" {
		t.Errorf("the minimal tls: %s", diff)
	}
}

func TestSiblings(t *testing.T) {
	fields, _ := checkedFields(t, widgetKind(t, object(shopSchema)), widget(shopSpec), nil)
	for path, want := range map[string]string{
		"spec.tls.issuer":                   `{tls: {enabled: true, days: 2}}`,
		"spec.store.bucket.region":          `{store: {type: Bucket, disk: null}}`,
		"spec.checks.example.retries":       `{checks: {example: {http: {}}}}`,
		"spec.checks.example.tcp.keepAlive": `{checks: {example: {banner: hello}}}`,
		"spec.right":                        `{left: null}`,
		"spec.backupCount":                  `{backupSchedule: "0 * * * *"}`,
	} {
		sample := widget(shopSpec)
		if diff := cmp.Diff(parse(want), delta.MergePatch(sample, delta.Apply(sample, fields[path].Values[0].With...))["spec"]); diff != "" {
			t.Errorf("%s: %s", path, diff)
		}
	}
}

func TestGrowAndShrink(t *testing.T) {
	fields, _ := checkedFields(t, widgetKind(t, object(shopSchema)), widget(shopSpec), nil)
	for _, path := range []string{"spec.users", "spec.serviceLabels", "spec.nodeSelector", "spec.replaceNodes"} {
		if f := fields[path]; f.Grow == nil || f.Shrink == nil || entries(f.Grow.Value) != 2 || entries(f.Shrink.Value) != 0 {
			t.Errorf("%s: Grow = %v, Shrink = %v", path, f.Grow, f.Shrink)
		}
	}
	if added := asMap(asList(fields["spec.users"].Grow.Value)[1]); added["role"] != "admin" {
		t.Errorf("the added user %v is not a copy of the sample's", added)
	}
}

func TestReferencesAndBadValues(t *testing.T) {
	fields, _ := checkedFields(t, widgetKind(t, object(shopSchema)), widget(shopSpec), nil)
	password := fields["spec.password"].Values[0]
	if len(password.Objects) != 1 {
		t.Fatalf("password comes with %v", password.Objects)
	}
	secret, ref := password.Objects[0], asMap(password.Value)
	if secret["kind"] != "Secret" || nameOf(secret) != ref["name"] || namespaceOf(secret) != "shop" || asMap(secret["data"])[asString(ref["key"])] == nil {
		t.Errorf("%v comes with %v", ref, secret)
	}
	sample := widget(`{size: 1, password: {name: old, key: a}}`)
	given, _ := checkedFields(t, widgetKind(t, object(shopSchema)), sample, nil)
	if c := given["spec.password"].Values[0]; len(c.Objects) != 1 || nameOf(c.Objects[0]) == "old" {
		t.Errorf("another password comes with %v", c.Objects)
	}
	if objects := fields["spec.outputSecretName"].Values[0].Objects; objects != nil {
		t.Errorf("a Secret that the operator writes is created: %v", objects)
	}
	for path, want := range map[string]delta.Flaw{
		"spec.password": delta.NoSuchSecret, "spec.storageClassName": delta.NoSuchStorage, "spec.image": delta.NoSuchImage,
		"spec.nodeSelector": delta.FitsNoNode, "spec.replaceNodes": delta.NoSuchReferent,
	} {
		if bad := fields[path].Bad; len(bad) != 1 || bad[0].Reason != want || len(bad[0].Objects) > 0 {
			t.Errorf("%s: Bad = %+v, want one that %s", path, bad, want)
		}
	}
}

func TestFieldsAreOrderedAndRepeatable(t *testing.T) {
	first, _ := widgetKind(t, object(shopSchema)).Fields(widget(shopSpec), nil)
	second, _ := widgetKind(t, object(shopSchema)).Fields(widget(shopSpec), nil)
	if diff := cmp.Diff(first, second); diff != "" {
		t.Error(diff)
	}
	absent := slices.IndexFunc(first, func(f delta.FieldChanges) bool { return !f.Present })
	if absent < 1 || slices.ContainsFunc(first[absent:], func(f delta.FieldChanges) bool { return f.Present }) {
		t.Error("the sample's fields are not first")
	}
}

func TestNewKindSchemaInAnotherVersion(t *testing.T) {
	definition := delta.Apply(crdOf(object(`{type: object}`)), delta.FieldChange{
		Path:  delta.PathOf("spec", "versions").Index(1),
		Value: parse(`{name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: integer}}}}}`),
	})
	k, err := NewKindSchema(definition, "v2")
	if err != nil {
		t.Fatal(err)
	}
	v2 := delta.FieldChange{Path: delta.PathOf("apiVersion"), Value: "example.com/v2"}
	if k.Valid(delta.Apply(widget("1"), v2), nil) != nil || k.Valid(delta.Apply(widget("x"), v2), nil) == nil {
		t.Error("the schema of v2 is not used")
	}
	if _, err := NewKindSchema(definition, "v3"); err == nil {
		t.Error("an unknown version is accepted")
	}
}

func TestBuiltinKind(t *testing.T) {
	job := object(`{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: "c:1"}]}}}}`)
	fields, _ := checkedFields(t, KindOf(job), job, nil)
	if f := fields["spec.parallelism"]; len(f.Values) == 0 || f.Immutable {
		t.Errorf("parallelism = %+v", f)
	}
	if f := fields["spec.template.spec.containers[0].image"]; !f.Immutable || !f.Required {
		t.Errorf("image = %+v", f)
	}
}
