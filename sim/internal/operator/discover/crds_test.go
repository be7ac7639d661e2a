package discover

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const houses = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: houses.KIND}
spec:
  group: KIND
  names: {kind: House, plural: houses}
  scope: Namespaced
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`

// A kind that only tests install gets the tests' CRD. Every CRD gets the labels that its
// kustomization adds.
func TestCRDsFromTests(t *testing.T) {
	kustomization := "labels: [{pairs: {contract: v1}}]\nresources: [bases/houses.yaml]\n"
	dir := testfiles.New(t, map[string]string{
		"config/crd/bases/houses.yaml":       strings.ReplaceAll(houses, "KIND", "own.example"),
		"config/crd/kustomization.yaml":      kustomization,
		"test/config/crd/bases/houses.yaml":  strings.ReplaceAll(houses, "KIND", "tested.example"),
		"test/config/crd/kustomization.yaml": kustomization,
		"test/api/v1/types.go":               "package v1\n\nconst Group = \"tested.example\"\n\ntype Street struct {\n\tmetav1.ObjectMeta\n}\n\ntype StreetList struct {\n}\n",
		"docs/house.yaml":                    "{apiVersion: tested.example/v1, kind: House, metadata: {name: one}}",
		"main.go":                            "package main\nfunc main() {}\n",
	})
	o, err := Find(dir, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(o.CRDs) != 2 {
		t.Fatalf("want two kinds, got %+v", o.CRDs)
	}
	for _, k := range o.CRDs {
		if k.GetLabels()["contract"] != "v1" {
			t.Errorf("%s has the labels %v", k.GetName(), k.GetLabels())
		}
	}
	if missing := strings.Join(o.Missing, "\n"); strings.Contains(missing, "Go types") {
		t.Errorf("want no CRD from Go types, got: %s", missing)
	}
}
