package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// checkout is the root of the module.
var checkout, _ = filepath.Abs("../../../..")

// releasedScripts returns the paths of the scripts of all releases, by release.
func releasedScripts(t *testing.T) map[string][]string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(checkout, "fixtures/releases/*/*.txtar"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("expected txtar files in the folders of fixtures/releases, found none: %v", err)
	}
	scripts := map[string][]string{}
	for _, path := range paths {
		release := filepath.Base(filepath.Dir(path))
		scripts[release] = append(scripts[release], path)
	}
	return scripts
}

// dependOnSources reads all source directories, so that go test drops a cached result when one
// changes. It does not track the files that a child process reads.
func dependOnSources(t *testing.T) {
	t.Helper()
	for _, dir := range []string{"sim", "scenarios", "fixtures"} {
		if err := filepath.WalkDir(filepath.Join(checkout, dir), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(filepath.Join(checkout, "go.mod")); err != nil {
		t.Fatal(err)
	}
}
