package operator

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
)

// Slips in the definitions of a repository keep nobody from trying it.
func TestSloppyKindsAreTaken(t *testing.T) {
	const sloppy = `{apiVersion: apiextensions.k8s.io/v1beta1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, version: v1, scope: Cluster, names: {kind: Widget, plural: widgets},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, readOnly: true}}}]}}`
	text, dir := []byte(sloppy+"\n---\n"+strings.ReplaceAll(sloppy, "widgets", "others")), t.TempDir()
	if found := crd.Skim(text); len(found) != 2 {
		t.Errorf("want both found, got %d", len(found))
	}
	if err := WriteKinds(dir, objects("a.yaml", text)); err != nil {
		t.Fatal(err)
	}
	if kinds, err := crd.Load(dir); err != nil || len(kinds) != 1 {
		t.Errorf("want one kind, got %d, %v", len(kinds), err)
	}
}
