package history

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// Minor mistakes in a repository's CRDs are corrected, and a duplicate kind is dropped.
func TestWriteCRDsCorrectsMistakes(t *testing.T) {
	const flawed = `{apiVersion: apiextensions.k8s.io/v1beta1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, version: v1, scope: Cluster, names: {kind: Widget, plural: widgets},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, readOnly: true}}}]}}`
	text, dir := []byte(flawed+"\n---\n"+strings.ReplaceAll(flawed, "widgets", "others")), t.TempDir()
	if found := crd.Skim(text); len(found) != 2 {
		t.Errorf("want two CRDs, got %d", len(found))
	}
	if err := WriteCRDs(dir, objects.Parse("a.yaml", text)); err != nil {
		t.Fatal(err)
	}
	if kinds, err := crd.Load(dir); err != nil || len(kinds) != 1 {
		t.Errorf("want one kind, got %d, %v", len(kinds), err)
	}
}

// A cluster-scoped object loses its namespace. A namespaced object without one gets the operator's.
func TestInstallationNamespaces(t *testing.T) {
	o := &discover.Operator{Installed: objects.Parse("", []byte(`
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: a, namespace: gears}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: b}}`))}
	o.Pod.Namespace = "widgets"
	dir := t.TempDir()
	if err := WriteInstallation(dir, o); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "fixtures/installation.yaml"))
	if err != nil || strings.Contains(string(text), "namespace: gears") || !strings.Contains(string(text), "name: b\n    namespace: widgets") {
		t.Errorf("want a ClusterRole without a namespace and a ConfigMap in the operator's namespace, got %v\n%s", err, text)
	}
}
