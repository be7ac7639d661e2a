package discover

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A folder is skipped as an example only if a whole word of its path says so, and that word is not
// part of the project's name.
func TestInstallationFolders(t *testing.T) {
	for folder, want := range map[string]bool{
		"charts/attestation-operator": true, "deploy/latest/chart": true, "deploy/contest": true, "charts/device-plugin": true, "charts/load-test-operator": true,
		"test/chart": false, "charts/e2e-tests": false, "config/dev": false, "charts/load-test-operator/tests": false, "my docs": false,
	} {
		for _, files := range []map[string]string{
			{folder + "/Chart.yaml": "{apiVersion: v2, name: operator, version: 1.0.0}", folder + "/templates/operator.tpl": operatorDeployment},
			{folder + "/kustomization.yaml": "resources: [operator.txt]", folder + "/operator.txt": operatorDeployment},
		} {
			files["go.mod"], files["main.go"] = "module example.com/load-test-operator/v2\n", mainFile
			o, err := Find(testfiles.New(t, files), Options{})
			if err != nil {
				t.Fatal(err)
			}
			if got := o.Source == folder; got != want {
				t.Errorf("%s: want it to be the installation: %v, got the source %q", folder, want, o.Source)
			}
		}
	}
}

// Words of an API group or kind in a file name do not make a CRD an example.
func TestCRDFileNames(t *testing.T) {
	o, err := Find(testfiles.New(t, map[string]string{
		"main.go":                             mainFile,
		"crds/gears.dev_tasks.yaml":           crdYAML("Task", "gears.dev"),
		"crds/cache.example.com_caches.yaml":  crdYAML("Cache", "cache.example.com"),
		"crds/gears.io_tests.yaml":            crdYAML("Test", "gears.io"),
		"crds/gears.io_testruns.yaml":         crdYAML("TestRun", "gears.io"),
		"test/gears.io_fakes.yaml":            crdYAML("Fake", "gears.io"),
		"crds/gears.io_dummys.test.yaml":      crdYAML("Dummy", "gears.io"),
		"deploy/cache.example.com_cache.yaml": "{apiVersion: cache.example.com/v1, kind: Cache, metadata: {name: installed}}",
		"docs/cache.yaml":                     "{apiVersion: cache.example.com/v1, kind: Cache, metadata: {name: documented}}",
	}), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := kindNames(o.CRDs), "Cache, Task, TestRun, Test"; got != want {
		t.Errorf("want the CRDs %s, got %s", want, got)
	}
	if got := o.Samples[0].GetName(); got != "documented" {
		t.Errorf("want the sample from docs, got %s", got)
	}
}

// The folders above the repository, and the name of its own folder, do not classify its files.
func TestPathOfTheRepositoryIsIgnored(t *testing.T) {
	const root = "dev/tests/vendor/"
	dir := testfiles.New(t, map[string]string{
		root + "main.go": mainFile,
		root + "config/default/kustomization.yaml": "resources: [all.yaml]\ncommonAnnotations: {built: \"yes\"}\n",
		root + "config/default/all.yaml":           operatorDeployment + "---" + crdYAML("Gear", "gears.io"),
	})
	o, err := Find(filepath.Join(dir, root), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(o.CRDs) != 1 || o.CRDs[0].GetAnnotations()["built"] != "yes" {
		t.Errorf("want the CRD as kustomize builds it, got %v", o.CRDs)
	}
}
