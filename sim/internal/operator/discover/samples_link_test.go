package discover

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/locations"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A synthesized sample refers to the samples of other kinds and has them as related objects.
func TestLinkSamples(t *testing.T) {
	var kinds []objects.RepositoryObject
	for kind, fields := range map[string]string{
		"Mill": "{}", "Gear": "{millName: {type: string}, of: {type: object, properties: {kind: {type: string, enum: [Mill]}, name: {type: string}}, required: [kind, name]}}",
		"Wheel": "{gearRef: {type: object, properties: {name: {type: string}}, required: [name]}, size: {type: string}}",
		"Press": "{at: {type: string}}",
	} {
		kinds = append(kinds, objects.Parse("", fmt.Appendf(nil, `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: %[2]ss.gears.example}, spec: {
  group: gears.example, scope: Namespaced, names: {kind: %[1]s, plural: %[2]ss, singular: %[2]s, listKind: %[1]sList},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: %[3]s, required: %[4]s}}}}}]}}`,
			kind, strings.ToLower(kind), fields, map[string]string{"Mill": "[]", "Press": "[]", "Gear": "[millName, of]", "Wheel": "[gearRef, size]"}[kind]))...)
	}
	slices.SortFunc(kinds, func(a, b objects.RepositoryObject) int { return strings.Compare(b.GetName(), a.GetName()) }) // the Wheel comes first
	tree := &locations.Contents{Objects: append(
		objects.Parse("config/samples/mill.yaml", []byte(`{apiVersion: gears.example/v1, kind: Mill, metadata: {name: old, namespace: river}, spec: {}}`)),
		objects.Parse("config/samples/press.yaml", []byte(`{apiVersion: gears.example/v1, kind: Press, metadata: {name: new}, spec: {at: old}}`))...)}
	samples, _ := chooseSamples(tree, kinds, kinds)
	found := map[string]any{}
	for _, s := range samples {
		var with []string
		for _, o := range s.Related {
			with = append(with, o.Ref().Key())
		}
		found[s.GetKind()] = []any{s.NamespaceOrDefault(), s.RepositoryObject.Object["spec"], with}
	}
	want := map[string]any{
		"Mill":  []any{"river", map[string]any{}, []string(nil)},
		"Press": []any{"river", map[string]any{"at": "old"}, []string{"river/old"}}, // these values come from the Press's sample file
		"Gear":  []any{"river", map[string]any{"millName": "old", "of": map[string]any{"kind": "Mill", "name": "old"}}, []string{"river/old"}},
		"Wheel": []any{"river", map[string]any{"gearRef": map[string]any{"name": "example"}, "size": "example"}, []string{"river/old", "river/example"}},
	}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

// If every kind exists in an old and a new group, a sample is linked to the one of its own group.
func TestLinkSamplesWithinAGroup(t *testing.T) {
	sample := func(group, kind, name, spec string) Sample {
		return Sample{RepositoryObject: objects.Parse("", fmt.Appendf(nil, "{apiVersion: %s/v1, kind: %s, metadata: {name: %s}, spec: {%s}}", group, kind, name, spec))[0]}
	}
	samples := []Sample{
		sample("old.example", "Mill", "river", ""), sample("new.example", "Mill", "river", ""),
		sample("old.example", "Gear", "one", "mill: river"), sample("new.example", "Gear", "one", "mill: river"),
	}
	linkSamples(samples, nil)
	for _, s := range samples[2:] {
		if len(s.Related) != 1 || s.Related[0].GetAPIVersion() != s.GetAPIVersion() {
			t.Errorf("want the Mill of %s as the Gear's related object, got %v", s.GetAPIVersion(), s.Related)
		}
	}
}

func TestAFieldNameIsNoReference(t *testing.T) {
	sample := objects.Parse("", []byte("{apiVersion: a/v1, kind: Gear, metadata: {name: one}, spec: {oil: [{name: castor}], mills: {old-mill: {}}}}"))[0]
	for name, want := range map[string]bool{"castor": true, "old-mill": true, "name": false, "oil": false} {
		other := objects.Parse("", []byte("{apiVersion: v1, kind: Secret, metadata: {name: "+name+"}}"))[0]
		if got := sample.RefersTo(other); got != want {
			t.Errorf("RefersTo(%q) = %v, want %v", name, got, want)
		}
	}
}
