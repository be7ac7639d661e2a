package build

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// Two patches of one package apply, however the tree selects the module. The package keeps its embedded files, and the tree stays as it is.
func TestEditsInEveryLayout(t *testing.T) {
	const (
		module = "lib.example/deep"
		work   = "go 1.25\nuse .\n"
		mod    = tinyMod + "require " + module + " v1.0.0\n"
		all    = "replace " + module + " => " + module + " v1.1.0\n"
		one    = "replace " + module + " v1.0.0 => " + module + " v1.1.0\n"
		first  = aliasRoot + "/" + module + "@v1.0.0"
		second = aliasRoot + "/" + module + "@v1.1.0"
	)
	buildtest.UseProxy(t, buildtest.ServeModules(map[string]string{
		"a.go":              "package deep\nimport _ \"os\"\n",
		"b.go":              "package deep\nimport _ \"fmt\"\nimport \"embed\"\n//go:embed testdata\nvar files embed.FS\n",
		"testdata/api.json": "{}",
	}))
	patches := []*patch.Patch{
		{Name: "a", Module: module, Edits: []patch.SourceEdit{patch.File("a.go").Replace(`"os"`, `"cmp"`)}, Adds: map[string]string{"vmreplay_a.go": "package deep\n"}},
		{Name: "b", Module: module, Edits: []patch.SourceEdit{patch.File("b.go").Replace(`"fmt"`, `"io"`)}},
	}
	for name, c := range map[string]struct{ mod, work, vendor, goflags, flags, want string }{
		"module":                      {want: first},
		"replaced":                    {mod: all, want: second},
		"version replaced":            {mod: one, want: second},
		"workspace":                   {work: work, want: first},
		"replaced in a member":        {mod: one, work: work, want: second},
		"replaced in go.work":         {work: work + all, want: second},
		"version replaced in go.work": {work: work + one, want: second},
		"vendor":                      {vendor: "mod", want: "/vendor/" + module},
		"vendor of a workspace":       {work: work, vendor: "work", want: "/vendor/" + module},
		"modfile in GOFLAGS":          {goflags: "-modfile=alt.mod", want: second},
		"modfile in flags":            {flags: "-modfile alt.mod", want: second},
	} {
		t.Run(name, func(t *testing.T) {
			dir := testfiles.New(t, map[string]string{"go.mod": mod + c.mod, "alt.mod": mod + all, "p.go": "package p\n\nimport _ \"" + module + "\"\n"})
			buildtest.GoOutput(t, dir, "mod", "tidy")
			buildtest.GoOutput(t, dir, "mod", "tidy", "-modfile=alt.mod")
			if c.work != "" {
				testfiles.Write(t, filepath.Join(dir, "go.work"), c.work)
				buildtest.GoOutput(t, dir, "list", module) // this completes go.work.sum
			}
			if c.vendor != "" {
				buildtest.GoOutput(t, dir, c.vendor, "vendor")
			}
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" "+c.goflags)
			before := buildtest.ModTimes(t, dir)
			b, _ := openIn(t, dir, strings.Fields(c.flags)...)
			b.patches = patches
			got, err := listPatched(b, module)
			if want := c.want + " [a.go b.go vmreplay_a.go] [cmp embed io] [testdata/api.json]\n"; err != nil || !strings.HasSuffix(string(got), want) {
				t.Errorf("got %q and %v, want %q", got, err, want)
			}
			if !maps.Equal(before, buildtest.ModTimes(t, dir)) {
				t.Error("the tree has changed")
			}
		})
	}
}

// listPatched returns the directory, the files and the imports that the go command sees for a package.
func listPatched(b *Builder, importPath string) ([]byte, error) {
	files, err := b.overlayFor(&target{files: b.newOverlay()})
	if err != nil {
		return nil, err
	}
	overlayFlag, err := files.flag()
	if err != nil {
		return nil, err
	}
	args := []string{"list", overlayFlag, "-f", "{{.Dir}} {{.GoFiles}} {{.Imports}} {{.EmbedFiles}}"}
	return b.Go.Run(slices.Concat(args, b.Go.BuildFlags(), []string{importPath})...)
}

func TestAliasesStayOutsideTheCheckout(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"go.mod": tinyMod})
	t.Setenv("GOCACHE", filepath.Join(dir, ".cache"))
	b, _ := openIn(t, dir)
	if got := aliasFolder(b); strings.HasPrefix(got, dir+"/") {
		t.Errorf("expected a folder that ./... does not match, found %s", got)
	}
}
