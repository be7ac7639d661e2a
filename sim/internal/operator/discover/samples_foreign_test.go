package discover

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// An object of another project's kind becomes the owner of the sample that it refers to. A
// templated sample is filled in, and is preferred to samples that have no owner or more such
// objects.
func TestForeignOwners(t *testing.T) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	for path, text := range map[string]string{
		filepath.Join(dir, "main.go"):             "package main\nfunc main() {}\n",
		filepath.Join(dir, "crd/widgets.yaml"):    crdYAML("Widget", "operator.example"),
		filepath.Join(elsewhere, "crd.yaml"):      crdYAML("House", "other.example"),
		filepath.Join(dir, "rbac/role.yaml"):      "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: a}\nrules: [{apiGroups: [other.example], resources: [houses], verbs: [get]}]\n",
		filepath.Join(dir, "samples/widget.yaml"): "apiVersion: operator.example/v1\nkind: Widget\nmetadata: {name: a}\n",
		filepath.Join(dir, "docs/widget.yaml"): `
{apiVersion: operator.example/v1, kind: Widget, metadata: {name: a}}
---
{apiVersion: other.example/v1, kind: House, metadata: {name: a}, spec: {kind: Widget, name: a}}
---
{apiVersion: other.example/v1, kind: Garden, metadata: {name: a}}
`,
		filepath.Join(dir, "templates/house.yaml"): `
apiVersion: other.example/v1
kind: House
metadata:
  name: ${HOUSE}
spec: {rooms: [{ref: {kind: Widget, name: "${HOUSE}-widget"}}]}
---
apiVersion: operator.example/v1beta1
kind: Widget
metadata:
  name: ${HOUSE}-widget
  annotations: {operator.example/paused: "true"}
spec: {size: ${WIDGET_COUNT}, color: "${COLOR:=red}"}
`} {
		testfiles.Write(t, path, text)
	}
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if foreign := o.ForeignKinds(); len(foreign) != 1 || foreign[0].Kind != "House" {
		t.Fatalf("want the House of the template, got %v", foreign)
	}
	o.AddCRDFiles([]string{filepath.Join(elsewhere, "crd.yaml")})
	o.SetForeignOwners()
	house := map[string]any{"apiVersion": "other.example/v1", "kind": "House", "name": "name", "uid": "House-name"}
	widget := map[string]any{
		"apiVersion": "operator.example/v1", "kind": "Widget", "spec": map[string]any{"size": int64(1), "color": "red"},
		"metadata": map[string]any{"name": "name-widget", "namespace": "default", "ownerReferences": []any{map[string]any{
			"apiVersion": house["apiVersion"], "kind": house["kind"], "name": house["name"], "uid": house["uid"], "controller": true, "blockOwnerDeletion": true,
		}}},
	}
	if diff := cmp.Diff(widget, o.Samples[0].Manifest()); diff != "" {
		t.Errorf("the Widget (-want +got):\n%s", diff)
	}
	if given := o.Samples[0].Foreign; len(given) != 1 || string(given[0].GetUID()) != house["uid"] {
		t.Errorf("want the House with its UID, got %v", given)
	}
}

// An object of another project's kind, written for an older API version, loses its obsolete fields.
// If it is still invalid, it is dropped.
func TestForeignObjectsOfOldVersions(t *testing.T) {
	house := strings.Replace(crdYAML("House", "other.example"), "x-kubernetes-preserve-unknown-fields: true", "properties: {spec: {type: object, properties: {rooms: {type: integer, maximum: 9}}}}", 1)
	old := func(rooms int64) objects.RepositoryObject {
		return objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "other.example/v1beta1", "kind": "House", "metadata": map[string]any{"name": "a"},
			"spec": map[string]any{"rooms": rooms, "stairs": "steep"},
		}}}
	}
	o := &Operator{CRDs: objects.ParseConcrete("house.yaml", []byte(house)), Samples: []Sample{{Foreign: []objects.RepositoryObject{old(3), old(10)}}}}
	o.SetForeignOwners()
	if all := o.Samples[0].Foreign; len(all) != 1 || !reflect.DeepEqual(all[0].Object["spec"], map[string]any{"rooms": int64(3)}) || all[0].GetAPIVersion() != "other.example/v1" {
		t.Errorf("want one House of three rooms without stairs, got %v", all)
	}
}
