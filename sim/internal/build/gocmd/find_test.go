package gocmd

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func TestGoSumNamesTheModulesOfABuildOnlyBeforeGo117(t *testing.T) {
	for version, want := range map[string]bool{"1.16": true, "1.17": false, "1.25.0": false} {
		dir := testfiles.New(t, map[string]string{"go.mod": "module example.com/p\ngo " + version + "\n", "go.sum": "far.example/deep v1.0.0 h1:AAAA\n"})
		if got := open(t, Options{Dir: dir}).MayRequire("far.example/deep"); got != want {
			t.Errorf("go %s: expected %v, found %v", version, want, got)
		}
	}
}

func TestFindDownloadedAsksNoProxy(t *testing.T) {
	const module = "far.example/deep"
	proxy := buildtest.ServeModules(map[string]string{"a.go": "package deep\n"})
	buildtest.UseProxy(t, proxy)
	o := Options{CacheDir: t.TempDir(), Dir: testfiles.New(t, map[string]string{
		"go.mod": listedMod + "require " + module + " v1.0.0\n", "p.go": "package p\nimport _ \"" + module + "\"\n",
	})}
	buildtest.GoOutput(t, o.Dir, "mod", "tidy")
	if found := FindDownloaded(open(t, o), module); len(found) != 1 {
		t.Errorf("expected the downloaded package, found %v", found)
	}
	requests := buildtest.UseProxy(t, proxy) // with an empty module cache
	if found := FindDownloaded(open(t, o), module); len(found) != 0 || requests.Load() != 0 {
		t.Errorf("expected no package and no request, found %v and %d", found, requests.Load())
	}
}
