package apiserver_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// longCRD returns a CRD that is large enough to be cached.
func longCRD(name string) []byte {
	text := strings.ReplaceAll(widgetCRD, "widgets", name+"s")
	text = strings.ReplaceAll(text, "Widget", name)
	return []byte(text + strings.Repeat("# as long as those of real operators\n", 1000))
}

func TestValidCRDsAreCached(t *testing.T) {
	cache := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	text := longCRD("thing")
	for _, when := range []string{"uncached", "cached"} {
		kinds, err := crd.Read(text)
		if err != nil || len(kinds) != 1 {
			t.Fatalf("%s: want one kind, got %v, %v", when, kinds, err)
		}
		got := createCustom(kinds, "things", "thing", `{"size":12}`)
		if got.Status != http.StatusUnprocessableEntity || !strings.Contains(string(got.Body), "too big") {
			t.Errorf("%s: want the rule of the schema, got %d %s", when, got.Status, got.Body)
		}
	}
	kept, err := filepath.Glob(filepath.Join(cache, "vmreplay", "crds", "*", "*"))
	if err != nil || len(kept) != 1 {
		t.Fatalf("want one cache file, found %v, %v", kept, err)
	}
	whole, err := os.ReadFile(kept[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(kept[0], whole[:len(whole)-9], 0o600); err != nil {
		t.Fatal(err)
	}
	kinds, err := crd.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	if got := createCustom(kinds, "things", "thing", `{"size":1}`); got.Status != http.StatusInternalServerError || !strings.Contains(string(got.Body), "cannot be served") {
		t.Errorf("a damaged schema: want a 500 that says that it cannot be served, got %d %s", got.Status, got.Body)
	}
}

func createCustom(kinds []apiserver.Resource, plural, kind, spec string) *engine.Response {
	s := apiserver.New(apiserver.Options{Seed: 1, Resources: kinds})
	return s.Serve(&engine.Request{Method: http.MethodPost, Path: "/apis/example.com/v1/namespaces/default/" + plural,
		Body: fmt.Appendf(nil, `{"apiVersion":"example.com/v1","kind":%q,"metadata":{"name":"w"},"spec":%s}`, kind, spec)})
}

// TestLoadPicksCRDsFromMixedFiles covers kubebuilder layouts with patches next to the CRDs, charts
// with templates, and installation manifests that repeat the CRDs.
func TestLoadPicksCRDsFromMixedFiles(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	patch := "kind: CustomResourceDefinition\nmetadata: {name: widgets.example.com}\nspec: {conversion: {strategy: None}}\n"
	write("a-patch.yaml", patch)
	if _, err := crd.Load(dir); err == nil || !strings.Contains(err.Error(), "a-patch.yaml:3:7: spec.names.plural: Required value") {
		t.Errorf("a patch without its CRD: want the missing fields reported, got %v", err)
	}
	write("bases.yaml", widgetCRD)
	write("install.yaml", "{apiVersion: v1, kind: Namespace}\n---"+widgetCRD)
	write("deployment.yaml", "{{ if .Values.on }}\nkind: Deployment\n{{ end }}\n")
	if kinds, err := crd.Load(dir); err != nil || len(kinds) != 1 {
		t.Errorf("want one kind, got %v, %v", kinds, err)
	}
	write("template.yaml", "{{ if .Values.on }}\nkind: CustomResourceDefinition\n{{ end }}\n")
	if _, err := crd.Load(dir); err == nil || !strings.Contains(err.Error(), "helm template --include-crds") {
		t.Errorf("a CRD in a Helm template: want an error that names the remedy, got %v", err)
	}
}

// BenchmarkCRDLoad loads 200 cached CRDs.
func BenchmarkCRDLoad(b *testing.B) {
	b.Setenv("XDG_CACHE_HOME", b.TempDir())
	dir := b.TempDir()
	for i := range 200 {
		name := fmt.Sprintf("kind%d", i)
		if err := os.WriteFile(filepath.Join(dir, name+".yaml"), longCRD(name), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	if _, err := crd.Load(dir); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if kinds, err := crd.Load(dir); err != nil || len(kinds) != 200 {
			b.Fatal(len(kinds), err)
		}
	}
}

func TestLoadsOfOneFileShareItsKinds(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	file := filepath.Join(t.TempDir(), "crd.yaml")
	load := func(name string) apiserver.Resource {
		if err := os.WriteFile(file, longCRD(name), 0o600); err != nil {
			t.Fatal(err)
		}
		kinds, err := crd.Load(file)
		if err != nil || len(kinds) != 1 || kinds[0].Kind != name {
			t.Fatalf("want the kind %s, got %v, %v", name, kinds, err)
		}
		return kinds[0]
	}
	if first, _, again := load("shared"), load("changed"), load("shared"); first.Rules != again.Rules {
		t.Error("the second load of a text would compile its schema again")
	}
}
