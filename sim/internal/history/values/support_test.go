package values

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func object(text string) map[string]any { return asMap(parse(text)) }

// widget returns a custom resource with the given spec.
func widget(spec string) map[string]any {
	return object(`{apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: shop}, spec: ` + spec + `}`)
}

func crdOf(root map[string]any) map[string]any {
	return delta.Apply(object(`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, scope: Namespaced, names: {plural: widgets, kind: Widget}, versions: [{name: v1, served: true, storage: true}]}}`),
		delta.FieldChange{Path: delta.PathOf("spec", "versions").Index(0).Key("schema").Key("openAPIV3Schema"), Value: root})
}

// widgetKind returns a kind whose spec has the given schema.
func widgetKind(t *testing.T, spec map[string]any) *KindSchema {
	t.Helper()
	k, err := NewKindSchema(crdOf(map[string]any{"type": "object", "properties": map[string]any{"spec": spec}}), "v1")
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// changesOf returns every change of a field.
func changesOf(f delta.FieldChanges) []delta.FieldChange {
	all := append([]delta.FieldChange{}, f.Values...)
	for _, c := range []*delta.FieldChange{f.Zero, f.Minimal, f.Grow, f.Shrink} {
		if c != nil {
			all = append(all, *c)
		}
	}
	for _, b := range f.Bad {
		all = append(all, b.FieldChange)
	}
	return all
}

// checkedFields returns the fields of a sample by path, after checking that the API server accepts
// each change and each object that comes with it.
func checkedFields(t *testing.T, k *KindSchema, sample map[string]any, c *Corpus) (map[string]delta.FieldChanges, map[string]delta.SkipReason) {
	t.Helper()
	fields, skipped := k.Fields(sample, c)
	byPath, reasons := map[string]delta.FieldChanges{}, map[string]delta.SkipReason{}
	for _, f := range fields {
		byPath[f.Path.String()] = f
		for _, change := range changesOf(f) {
			if err := k.Valid(delta.Apply(sample, change), nil); err != nil {
				t.Errorf("%s = %v: %v", f.Path, change.Value, err)
			}
			for _, o := range change.Objects {
				if err := KindOf(o).Valid(o, nil); err != nil {
					t.Errorf("an object of %s: %v", f.Path, err)
				}
			}
		}
	}
	for _, s := range skipped {
		reasons[s.Path.String()] = s.Reason
	}
	return byPath, reasons
}

func valuesOf(f delta.FieldChanges) (all []any) {
	for _, c := range f.Values {
		all = append(all, c.Value)
	}
	return all
}

// schemaOf returns the schema that a CRD has for a Go type.
func schemaOf(n *node) map[string]any {
	switch {
	case n.quantity:
		return object(`{x-kubernetes-int-or-string: true, pattern: '^[0-9.]+([KMGTPE]i|m)?$'}`)
	case n.intOrString:
		return object(`{x-kubernetes-int-or-string: true}`)
	case n.items != nil:
		return map[string]any{"type": "array", "items": schemaOf(n.items)}
	case n.values != nil:
		return map[string]any{"type": "object", "additionalProperties": schemaOf(n.values)}
	case n.typ == "":
		return object(`{x-kubernetes-preserve-unknown-fields: true}`)
	case !n.isStruct():
		return map[string]any{"type": n.typ}
	}
	props, required := map[string]any{}, []any{}
	for name, p := range n.props {
		props[name] = schemaOf(p)
	}
	for _, name := range n.required {
		required = append(required, name)
	}
	return map[string]any{"type": "object", "properties": props, "required": required}
}
