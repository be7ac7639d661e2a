package discover

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A sample that cannot be used is reported with the reason.
func TestUnusableSamples(t *testing.T) {
	for text, want := range map[string]string{
		"apiVersion: operator.example/v1\nkind: Widget\nmetadata: {name: a}\nspec: {size: many}\n":                               "the one in config/samples/widget.yaml is invalid: Widget.operator.example \"a\" is invalid: spec.size",
		"apiVersion: v1\nkind: Secret\n---\napiVersion: operator.example/v1\nkind: Widget\nmetadata: {name: a}\nspec:\n\ta: 1\n": "config/samples/widget.yaml, which cannot be parsed: line 8: this line is indented with a tab",
		"apiVersion: operator.example/v1\nkind: widget\nmetadata: {name: a}\n":                                                   `a CRD for the kind "widget", which the sample in config/samples/widget.yaml uses`,
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("../../../../fixtures/examples/operator")); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "config/samples/widget.yaml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o, err := Find(dir, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if missing := strings.Join(o.Missing, "\n"); !strings.Contains(missing, want) {
			t.Errorf("want %q, got\n%s", want, missing)
		}
	}
}

// The unusable samples of kinds that were not chosen are not reported.
func TestUnusableSamplesOfOtherKinds(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod": "module a.example/gears\n", "cmd/main.go": "package main\nfunc main() {}\n",
		"config/crd/gear.yaml":      crdYAML("Gear", "a.example"),
		"config/samples/gear.yaml":  "apiVersion: a.example/v1\nkind: Gear\nmetadata: {name: a}\n",
		"config/crd/cog.yaml":       crdYAML("Cog", "a.example"),
		"config/samples/wheel.yaml": "apiVersion: a.example/v1\nkind: Wheel\nmetadata: {name: a}\n",
	})
	for _, kinds := range [][]string{nil, {"gear"}} {
		o, err := Find(dir, Options{Main: "cmd", Kinds: kinds})
		if err != nil {
			t.Fatal(err)
		}
		for _, other := range []string{"a sample of Cog", "wheel.yaml"} {
			if missing := strings.Join(o.Missing, "\n"); strings.Contains(missing, other) != (kinds == nil) {
				t.Errorf("kinds %q: want %q only if no kind is chosen, got\n%s", kinds, other, missing)
			}
		}
	}
}
