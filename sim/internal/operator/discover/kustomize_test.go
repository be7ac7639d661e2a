package discover

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/testfiles"
)

// If a kustomization lists a file that has not been generated yet, the error names that file.
func TestKustomizationWithMissingFile(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"default/kustomization.yaml": "resources: [../manager, ../rbac]\n",
		"manager/kustomization.yaml": "resources: [settings.yaml]\n",
		"manager/settings.yaml":      "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}",
		"rbac/kustomization.yaml":    "resources: [role.yaml]\n",
	})
	if all, _, err := buildKustomization(dir, "manager"); err != nil || len(all) != 1 {
		t.Errorf("want the settings, got %v, %v", all, err)
	}
	_, _, err := buildKustomization(dir, "default")
	if want := filepath.Join("rbac", "kustomization.yaml") + " lists role.yaml, which does not exist"; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}

// If each program has its own kustomization, that of the chosen program is used.
func TestKustomizationPerProgram(t *testing.T) {
	files := map[string]string{}
	for _, name := range []string{"gear-brake", "gear-controller"} {
		files["deploy/"+name+"/kustomization.yaml"] = "resources: [setup.yaml]\n"
		files["deploy/"+name+"/setup.yaml"] = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: " + name + "}, spec: {template: {spec: {containers: [{name: " + name + ", image: " + name + "}]}}}}"
	}
	found := &repository{dir: testfiles.New(t, files), kustomizations: []string{"deploy/gear-brake", "deploy/gear-controller"}}
	search := installationSearch{repo: found, program: &programNames{own: []string{"gear", "controller"}}}
	best, _ := search.kustomizeInstallation()
	if best == nil || best.source != "deploy/gear-controller" {
		t.Errorf("want the folder of the controller, got %+v", best)
	}
}
