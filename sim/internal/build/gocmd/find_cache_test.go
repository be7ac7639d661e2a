package gocmd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestFindCachesADownloadedPackageUntilTheModulesChange(t *testing.T) {
	const (
		downloaded = "far.example/deep"
		mod        = listedMod + "require " + downloaded + " v1.0.0\nrequire lib.example v1.0.0\nreplace lib.example => ./lib\n"
	)
	buildtest.UseProxy(t, buildtest.ServeModules(map[string]string{"a.go": "package deep\n"}))
	for _, c := range []struct {
		name, file, text    string
		cleans, staysCached bool
	}{
		{name: "code", file: "more.go", text: "package p\n", staysCached: true},
		{name: "go.mod", file: "go.mod", text: mod + "replace " + downloaded + " => ./lib\n"},
		{name: "a local module", file: "lib/go.mod", text: libMod + "require " + downloaded + " v1.1.0\n"},
		{name: "vendor", file: "vendor/modules.txt"},
		{name: "a workspace", file: "go.work", text: "go 1.24\nuse .\n"},
		{name: "a cleaned module cache", file: "notes", cleans: true},
	} {
		o := Options{CacheDir: t.TempDir(), Dir: testfiles.New(t, map[string]string{
			"go.mod": mod, "p.go": "package p\nimport _ \"lib.example\"\nimport _ \"" + downloaded + "\"\n",
			"lib/go.mod": libMod, "lib/lib.go": "package lib\n",
		})}
		buildtest.GoOutput(t, o.Dir, "mod", "tidy")
		listed := open(t, o).Find(downloaded, "lib.example")
		if len(listed) != 2 {
			t.Fatalf("expected both packages, found %v", listed)
		}
		testfiles.Write(t, filepath.Join(o.Dir, c.file), c.text)
		if c.cleans {
			os.RemoveAll(listed[downloaded].Dir)
		}
		want := map[string]*ListedPackage{}
		if c.staysCached {
			want[downloaded] = listed[downloaded]
		}
		withoutGo := open(t, o)
		withoutGo.goroot = filepath.Join(o.Dir, "absent")
		if diff := cmp.Diff(want, withoutGo.Find(downloaded, "lib.example")); diff != "" {
			t.Errorf("%s (-want +cached):\n%s", c.name, diff)
		}
	}
}
