package discover

import (
	"path/filepath"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The folder of a main package resolves to its module root and selects that program.
func TestResolve(t *testing.T) {
	root := testfiles.New(t, map[string]string{
		"go.mod": "module example.com/op\n", "cmd/manager/main.go": "package main\n", "api/types.go": "package api\n",
		"tool/go.mod": "module example.com/tool\n", "tool/main.go": "package main\n",
	})
	for _, tt := range []struct{ folder, main, root, program string }{
		{".", "", ".", ""},
		{"cmd/manager", "", ".", "cmd/manager"},
		{"cmd/manager", "other", "cmd/manager", "other"},
		{"api", "", "api", ""},
		{"tool", "", "tool", ""},
	} {
		c := Options{Main: tt.main}
		if got := c.Resolve(filepath.Join(root, tt.folder)); got != filepath.Join(root, tt.root) || c.Main != filepath.FromSlash(tt.program) {
			t.Errorf("%s: the repository is %s, and the program %q; want %s and %q", tt.folder, got, c.Main, tt.root, tt.program)
		}
	}
}

// A module gets the CRDs that are outside it but in the same git repository.
func TestFindOutsideTheModule(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"crds/gears.yaml":          "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gears.gears.example}, spec: {group: gears.example, scope: Namespaced, names: {kind: Gear, plural: gears}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}",
		"src/go.mod":               "module gears.example",
		"src/cmd/gear/main.go":     "package main\n\nfunc main() {}\n",
		"src/cmd/operator/main.go": "package main\n\nfunc main() {}\n",
	})
	src := filepath.Join(dir, "src")
	if o, err := Find(src, Options{}); err != nil || o.Dir != src || len(o.CRDs) != 0 {
		t.Errorf("want only the module outside a git repository, got %+v, %v", o, err)
	}
	r := gitRepository{t, dir}
	r.git("init", "--quiet")
	r.git("add", ".")
	o, err := Find(src, Options{Main: "cmd/gear"})
	if err != nil {
		t.Fatal(err)
	}
	if o.Dir != dir || o.Programs[0].Dir != filepath.FromSlash("src/cmd/gear") || len(o.CRDs) != 1 {
		t.Errorf("want a kind of %s for src/cmd/gear, got %d of %s for %s", dir, len(o.CRDs), o.Dir, o.Programs[0].Dir)
	}
}

func TestSelectKinds(t *testing.T) {
	all := objects.Parse("", []byte("{apiVersion: a/v1, kind: Backup, metadata: {name: a}}\n---\n{apiVersion: a/v1, kind: Cluster, metadata: {name: b}}"))
	samples := []Sample{{RepositoryObject: all[0]}, {RepositoryObject: all[1]}}
	samples, err := selectKinds(samples, nil)
	if err != nil || len(samples) != 2 {
		t.Errorf("want all samples if no kind is chosen, got %d, %v", len(samples), err)
	}
	if samples, err = selectKinds(samples, []string{"cluster"}); err != nil || len(samples) != 1 || samples[0].GetKind() != "Cluster" {
		t.Errorf("want only the Cluster, got %v, %v", samples, err)
	}
	if _, err = selectKinds(samples, []string{"Backup"}); err == nil {
		t.Error("want an error for a kind without a sample")
	}
	if samples, err = selectKinds(nil, []string{"Backup"}); err != nil || len(samples) != 0 {
		t.Errorf("want no error about the kind if the repository has no sample at all, got %v, %v", samples, err)
	}
}
