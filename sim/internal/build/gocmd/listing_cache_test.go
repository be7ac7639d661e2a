package gocmd

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const libMod = "module lib.example\n\ngo 1.22\n"

const listedMod = "module tiny.example\n\ngo 1.24\n"

// listedTree writes a module whose program imports the package a, but not b.
func listedTree(t *testing.T, cache string, more map[string]string) *GoTool {
	t.Helper()
	dir := testfiles.New(t, map[string]string{
		"go.mod": listedMod, "cmd/main.go": "package main\n\nimport _ \"tiny.example/x/a\"\n\nfunc main() {}\n",
		"x/a/a.go": "package a\n\nimport \"embed\"\n\n//go:embed text\nvar text embed.FS\n", "x/a/text/first": "", "x/a/plain.go": "package a\n",
		"b/b.go": "package b\n",
	})
	tree := &GoTool{Options: Options{Dir: dir, Package: "cmd", CacheDir: cache}}
	editLongAgo(t, tree, more)
	return tree
}

// editLongAgo writes files of a tree, and dates all of them back so that a listing may be cached.
func editLongAgo(t *testing.T, tree *GoTool, files map[string]string) {
	t.Helper()
	for name, text := range files {
		testfiles.Write(t, filepath.Join(tree.Dir, name), text)
	}
	err := filepath.WalkDir(tree.Dir, func(path string, _ fs.DirEntry, _ error) error {
		return os.Chtimes(path, time.Time{}, time.Unix(1e9, 0))
	})
	if err != nil {
		t.Fatal(err)
	}
	*tree = *open(t, tree.Options)
}

// listFromCache returns the listing of a tree whose go command cannot start.
func listFromCache(tree *GoTool) (_ []ListedPackage, isCached bool) {
	broken := *tree
	broken.goroot = filepath.Join(tree.Dir, "absent")
	packages, err := broken.ListPackages([]string{"-e"}, nil)
	return packages, err == nil
}

func mustList(t *testing.T, tree *GoTool) []ListedPackage {
	t.Helper()
	packages, err := tree.ListPackages([]string{"-e"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return packages
}

func TestAListingIsCachedUntilItsInputsChange(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, file, text string
		staysCached      bool
	}{
		{"an edit below the imports", "x/a/plain.go", "package a\n\nvar x int\n", true},
		{"a test", "x/a/a_test.go", "package a\n", true},
		{"a package that is not imported", "b/more.go", "package b\n", true},
		{"an import", "x/a/plain.go", "package a\n\nimport _ \"tiny.example/b\"\n", false},
		{"a build constraint", "x/a/plain.go", "//go:build ignore\n\npackage a\n", false},
		{"a new file", "x/a/a.s", "", false},
		{"a new embedded file", "x/a/text/deep/second", "", false},
		{"another pattern", "x/a/a.go", "package a\n\nimport \"embed\"\n\n//go:embed all:text\nvar text embed.FS\n", false},
		{"a nested module", "x/go.mod", "module x.example\n", false},
		{"go.mod", "go.mod", listedMod + "\n// edited\n", false},
		{"a workspace", "go.work", "go 1.24\nuse .\n", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			tree := listedTree(t, t.TempDir(), nil)
			mustList(t, tree)
			editLongAgo(t, tree, map[string]string{test.file: test.text})
			if _, isCached := listFromCache(tree); isCached != test.staysCached {
				t.Errorf("cached is %v, want %v", isCached, test.staysCached)
			}
		})
	}
}

func TestAnotherCheckoutGetsTheCachedListingWithItsOwnPaths(t *testing.T) {
	t.Parallel()
	cache := t.TempDir()
	mustList(t, listedTree(t, cache, nil))
	second := listedTree(t, cache, nil)
	got, _ := listFromCache(second)
	second.CacheDir = t.TempDir()
	if diff := cmp.Diff(mustList(t, second), got); diff != "" {
		t.Errorf("(-listed +cached):\n%s", diff)
	}

	replacing := map[string]string{
		"go.mod": listedMod + "require lib.example v1.0.0\nreplace lib.example => ./lib\n", "lib/go.mod": libMod, "lib/lib.go": "package lib\n",
		"x/a/plain.go": "package a\n\nimport _ \"lib.example\"\n",
	}
	first := listedTree(t, cache, replacing)
	mustList(t, first)
	if _, isCached := listFromCache(first); !isCached {
		t.Error("a tree with a replaced module is not cached")
	}
	if _, isCached := listFromCache(listedTree(t, cache, replacing)); isCached {
		t.Error("a checkout got the replaced module of another one")
	}
}

func TestADoubtfulListingIsNotCached(t *testing.T) {
	t.Parallel()
	broken := listedTree(t, t.TempDir(), map[string]string{"x/a/plain.go": "package a\n\nimport _ \"tiny.example/absent\"\n"})
	if !slices.ContainsFunc(mustList(t, broken), func(p ListedPackage) bool { return p.Incomplete }) {
		t.Fatal("want a package with an error")
	}
	edited := listedTree(t, t.TempDir(), nil)
	if err := os.Chtimes(filepath.Join(edited.Dir, "x/a/plain.go"), time.Time{}, time.Now().Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	mustList(t, edited)
	for name, tree := range map[string]*GoTool{"with an error": broken, "of a file that changed after go list began": edited} {
		if _, isCached := listFromCache(tree); isCached {
			t.Errorf("a listing %s is cached", name)
		}
	}
}

func TestEachRevisionKeepsItsListing(t *testing.T) {
	cache := t.TempDir()
	head := listedTree(t, cache, nil)
	editLongAgo(t, head, map[string]string{
		"go.mod": listedMod + "require lib.example v1.0.0\nreplace lib.example => ./local\n", "local/go.mod": libMod, "local/lib.go": "package lib\n",
		"cmd/local.go": "package main\nimport _ \"lib.example\"\n",
	})
	newCopy := buildtest.Committed(t, head.Dir)
	editLongAgo(t, head, map[string]string{"local/new.go": "package lib\n"})
	mustList(t, head)
	for i := range 2 {
		base := &GoTool{Options: Options{Dir: newCopy().Dir, Package: head.Package, CacheDir: cache}}
		editLongAgo(t, base, nil)
		if _, isCached := listFromCache(base); isCached != (i > 0) {
			t.Errorf("copy %d: cached is %v", i+1, isCached)
		}
		for _, p := range mustList(t, base) {
			if !p.Standard && (!strings.HasPrefix(p.Dir, base.Dir) || !strings.HasPrefix(p.Source().GoMod, base.Dir)) {
				t.Errorf("%s is in %s with %s, want both in %s", p.ImportPath, p.Dir, p.Source().GoMod, base.Dir)
			}
		}
	}
	if _, isCached := listFromCache(head); !isCached {
		t.Error("the working tree has lost its listing")
	}
}
