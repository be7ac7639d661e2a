package kustomize

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// If a kustomization lists a file that has not been generated yet, the error names that file.
func TestKustomizationWithMissingFile(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"default/kustomization.yaml": "resources: [../manager, ../rbac]\n",
		"manager/kustomization.yaml": "resources: [settings.yaml]\n",
		"manager/settings.yaml":      "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}",
		"rbac/kustomization.yaml":    "resources: [role.yaml]\n",
	})
	if all, _, err := Build(dir, "manager"); err != nil || len(all) != 1 {
		t.Errorf("want the settings, got %v, %v", all, err)
	}
	_, _, err := Build(dir, "default")
	if want := filepath.Join("rbac", "kustomization.yaml") + " lists role.yaml, which does not exist"; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}
