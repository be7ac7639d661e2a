package discover

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// Kustomize sends no request for a remote entry. The entry is reported, and the rest is built.
func TestKustomizeStaysOffline(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("unexpected request for %s", r.URL)
		http.NotFound(w, r)
	}))
	defer server.Close()
	const plugin = "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, path: 'URL/patch.yaml'}"
	for base, want := range map[string]string{
		"resources: ['URL/crds.yaml']":                                 "URL/crds.yaml, which config/base/kustomization.yaml refers to",
		"bases: ['URL/org/repo//config?ref=v1']":                       "URL/org/repo//config?ref=v1",
		"components: ['git::URL/org/repo.git']":                        "URL/org/repo.git",
		"patches: [{path: 'URL/patch.yaml'}]":                          "URL/patch.yaml",
		"patchesStrategicMerge: ['URL/patch.yaml']":                    "URL/patch.yaml",
		"configMapGenerator: [{name: a, files: ['key=URL/settings']}]": "URL/settings",
		"openapi: {path: 'URL/schema.json'}\nresources: []":            "URL/schema.json",
		"transformers: [plugin.txt]":                                   "URL/patch.yaml, which config/base/plugin.txt refers to",
		"transformers: [\"" + plugin + "\"]":                           "URL/patch.yaml",
		"helmCharts: [{name: gears, repo: 'URL'}]":                     "the charts under helmCharts in config/base/kustomization.yaml",
	} {
		withURL := strings.NewReplacer("URL", server.URL).Replace
		o, err := Find(testfiles.New(t, map[string]string{
			"main.go":                           mainFile,
			"config/default/kustomization.yaml": withURL("resources: [../base, operator.yaml]\ncommonAnnotations: {path: 'URL/kept'}\n"),
			"config/default/operator.yaml":      operatorDeployment + "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: local}}",
			"config/base/kustomization.yaml":    withURL(base),
			"config/base/plugin.txt":            withURL(plugin),
		}), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if missing := strings.Join(o.Missing, "\n"); o.Source != "config/default" || strings.Count(missing, withURL(want)) != 1 {
			t.Errorf("%s: want config/default and one message with %q, got %q and\n%s", base, want, o.Source, missing)
		} else if len(o.Installed) != 1 || o.Installed[0].GetAnnotations()["path"] != server.URL+"/kept" {
			t.Errorf("%s: want the local ConfigMap with its annotation, got %v", base, o.Installed)
		}
	}
}

// If the Deployment itself is remote, the message about it explains why none was found.
func TestRemoteDeploymentIsReported(t *testing.T) {
	const address = "http://127.0.0.1:1/operator.yaml"
	o, err := Find(testfiles.New(t, map[string]string{"main.go": mainFile, "k8s/kustomization.yaml": "resources: ['" + address + "']"}), Options{})
	if err != nil || o.Source != "" || !strings.HasPrefix(o.Missing[0], address) {
		t.Errorf("want no installation and a message about the address, got %+v, %v", o, err)
	}
}

func TestRemoteAddress(t *testing.T) {
	for entry, want := range map[string]bool{
		"github.com/org/repo/config": true, "git@localhost:org/repo.git": true, "ssh://git@localhost/org/repo": true, "HTTPS://localhost/a.yaml": true, "file:///org/repo": true,
		"../crd": false, "bases/gears.io_gears.yaml": false, "gears@v1.yaml": false, "key=settings.txt": false,
	} {
		if got := kustomize.IsRemoteAddress(entry); got != want {
			t.Errorf("%s: want %v, got %v", entry, want, got)
		}
	}
}
