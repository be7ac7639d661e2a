package apiserver_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
)

func TestLoadAcceptsCommonFileFormats(t *testing.T) {
	const text = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gizmos.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Gizmo, plural: gizmos}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`
	asJSON, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"separator.yaml": "---\n" + text + "---\n",
		"windows.yml":    "\ufeff" + strings.ReplaceAll(text+"---\n", "\n", "\r\n"),
		"stream.json":    "\ufeff" + `{"kind": "Namespace"}` + "\r\n" + strings.ReplaceAll(string(asJSON), "/", `\/`),
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if kinds, err := crd.Load(dir); err != nil || len(kinds) != 1 || kinds[0].Kind != "Gizmo" {
			t.Errorf("%s: want the kind Gizmo, got %d kinds: %v", name, len(kinds), err)
		}
	}
}
