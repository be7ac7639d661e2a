package discover

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/kustomize"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestCRDOfADependencyHasItsPatches(t *testing.T) {
	const patch = `
- {op: replace, path: /spec/scope, value: Cluster}
- {op: add, path: /spec/conversion, value: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {name: a, namespace: b}}}}}
`
	for text, want := range map[string]string{patch: "Cluster", "- {op: remove, path: /spec/names}": "Namespaced", "{{ broken": "Namespaced"} {
		dir := testfiles.New(t, map[string]string{
			"crd/bases/gears.yaml":   crdYAML("Gear", "gears.example"),
			"crd/patches/scope.yaml": text,
			"crd/kustomization.yaml": "resources: [bases/gears.yaml]\npatches: [{path: patches/scope.yaml, target: {name: gears.gears.example}}]\n",
		})
		o, files := &Operator{}, []string{filepath.Join(dir, "crd/bases/gears.yaml")}
		if len(o.AddCRDFiles(files)) != 1 || jsonobj.String(o.CRDs[0].Object, "spec", "scope") != want || objects.SpecText(o.CRDs[0], "conversion", "strategy") == "Webhook" {
			t.Errorf("%s: want the scope %s and no webhook, got %v", text, want, o.CRDs)
		}
		if got := kustomize.WithPatchFiles(files); len(got) != 3 {
			t.Errorf("want all three files, got %q", got)
		}
	}
}
