package checkout

import (
	"path/filepath"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The CRDs of other projects are found in the modules that a program depends on.
func TestDefinitions(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"operator/go.mod":  "module operator.example\ngo 1.25\nrequire other.example v0.0.0\nreplace other.example => ../other\n",
		"operator/main.go": "package main\nimport _ \"other.example\"\nfunc main() {}\n",
		"other/go.mod":     "module other.example\ngo 1.25\n",
		"other/api.go":     "package other\n",
		"other/config/crd.yaml": `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: houses.other.example}
spec:
  group: other.example
  scope: Namespaced
  names: {plural: houses, singular: house, kind: House, listKind: HouseList}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`})
	file := filepath.Join(dir, "other/config/crd.yaml")
	tree := Tree{Dir: filepath.Join(dir, "operator"), Package: "."}
	wanted := []schema.GroupKind{{Group: "other.example", Kind: "Garden"}, {Group: "other.example", Kind: "House"}}
	if got := tree.Definitions(wanted); !slices.Equal(got, []string{file}) {
		t.Errorf("want %s, got %v", file, got)
	}
}

func TestDefinitionInJSON(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"crds/houses.json": `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
	"metadata": {"name": "houses.other.example"}, "spec": {"group": "other.example", "scope": "Namespaced", "names": {"plural": "houses", "kind": "House"},
	"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}`})
	want := filepath.Join(dir, "crds/houses.json")
	if got := Definition(dir, schema.GroupResource{Group: "other.example", Resource: "houses"}); got != want {
		t.Errorf("want %s, got %q", want, got)
	}
}

// A CRD of another project is found by the plural that is guessed from its kind.
func TestDefinitionByGuessedPlural(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"third_party/crd.json": `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
	"metadata": {"name": "relays.other.example"}, "spec": {"group": "other.example", "scope": "Namespaced", "names": {"plural": "relays", "kind": "Relay"},
	"versions": [{"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {"type": "object"}}}]}}`})
	for resource, want := range map[string]string{"relaies": filepath.Join(dir, "third_party/crd.json"), "houses": ""} {
		if got := Definition(dir, schema.GroupResource{Group: "other.example", Resource: resource}); got != want {
			t.Errorf("%s: want %q, got %q", resource, want, got)
		}
	}
}
