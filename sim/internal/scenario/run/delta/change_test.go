package delta

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

func object(t *testing.T, text string) (o map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &o); err != nil {
		t.Fatal(err)
	}
	return asMap(jsonobj.Clone(o))
}

// widget returns a custom resource with the given spec.
func widget(t *testing.T, spec string) map[string]any {
	t.Helper()
	return object(t, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w, namespace: shop}, spec: "+spec+"}")
}

func TestPath(t *testing.T) {
	p := PathOf("spec", "containers").Index(0).Key("a/b")
	if got := p.String(); got != `spec.containers[0]["a/b"]` {
		t.Errorf("String() = %s", got)
	}
	if !p.HasPrefix(p.Parent()) || p.Parent().HasPrefix(p) || p.HasPrefix(PathOf("spec", "container")) {
		t.Error("HasPrefix must compare whole segments")
	}
	if v, ok := p.Get(widget(t, `{containers: [{a/b: 1}]}`)); !ok || v != int64(1) {
		t.Errorf("Get() = %v, %v", v, ok)
	}
	if _, ok := p.Get(widget(t, `{containers: []}`)); ok {
		t.Error("Get found an item in an empty list")
	}
	if p.Parent().Key("other"); p[3].Key != "a/b" {
		t.Error("extending the parent changed the path")
	}
}

func TestApplyAndMergePatch(t *testing.T) {
	from := widget(t, `{a: 1, b: {c: 2, d: 3}, list: [x, z]}`)
	item := PathOf("spec", "new").Index(0)
	to := Apply(from,
		FieldChange{Path: PathOf("spec", "b", "c"), Remove: true},
		FieldChange{Path: PathOf("spec", "absent", "c"), Remove: true},
		FieldChange{Path: PathOf("spec", "list").Index(0), Remove: true},
		FieldChange{Path: item.Key("size"), Value: 2, With: []FieldChange{{Path: item.Key("name"), Value: "x"}}})
	if diff := cmp.Diff(widget(t, `{a: 1, b: {d: 3}, list: [z], new: [{name: x, size: 2}]}`), to); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff(widget(t, `{a: 1, b: {c: 2, d: 3}, list: [x, z]}`), from); diff != "" {
		t.Errorf("Apply changed its argument: %s", diff)
	}
	if diff := cmp.Diff(object(t, `{spec: {b: {c: null}, list: [z], new: [{name: x, size: 2}]}}`), MergePatch(from, to)); diff != "" {
		t.Error(diff)
	}
}

func TestConflict(t *testing.T) {
	on := []FieldChange{{Path: PathOf("tls", "enabled"), Value: true}}
	a, b := FieldChange{Path: PathOf("tls", "a"), Value: "x", With: on}, FieldChange{Path: PathOf("tls", "b"), Value: "x", With: on}
	if Conflict(a, b) {
		t.Error("changes that share a sibling's value conflict")
	}
	if !Conflict(a, FieldChange{Path: PathOf("tls"), Remove: true}) || !Conflict(FieldChange{Path: on[0].Path, Value: false}, a) {
		t.Error("a change does not conflict with one that overwrites it")
	}
}

func TestSmallerEndsAtWhatMatters(t *testing.T) {
	c := FieldChange{
		Path: PathOf("spec", "x"), Value: object(t, `{a: [1, 2, 3, 4, 5], b: {count: 40, c: text}}`),
		With: []FieldChange{{Path: PathOf("spec", "on"), Value: true}}, Objects: []map[string]any{{"kind": "Secret"}},
	}
	fails := func(c FieldChange) bool {
		n, _ := PathOf("b", "count").Get(asMap(c.Value))
		count, _ := n.(int64)
		return count > 0
	}
	for progress := true; progress; {
		progress = false
		for _, next := range Smaller(c) {
			if fails(next) {
				c, progress = next, true
				break
			}
		}
	}
	if diff := cmp.Diff(object(t, `{b: {count: 1}}`), c.Value); diff != "" || len(c.With)+len(c.Objects) > 0 {
		t.Errorf("shrunk to %+v", c)
	}
}
