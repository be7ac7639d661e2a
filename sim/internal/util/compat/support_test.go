package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// checkout is the root of the module.
var checkout, _ = filepath.Abs("../../../..")

// releaseFiles returns the files of all releases that match pattern.
func releaseFiles(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(checkout, "fixtures/releases/*", pattern))
	if err != nil || len(paths) == 0 {
		t.Fatalf("expected a release with %s in fixtures/releases, found none: %v", pattern, err)
	}
	return paths
}

// eachRelease runs test for every file of a release that matches pattern.
func eachRelease(t *testing.T, pattern string, test func(t *testing.T, path string)) {
	t.Helper()
	for _, path := range releaseFiles(t, pattern) {
		t.Run(filepath.Base(filepath.Dir(path)), func(t *testing.T) { test(t, path) })
	}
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

func readListing(t *testing.T, path string) Listing {
	t.Helper()
	l, err := ReadListing(path)
	if err != nil {
		t.Fatal(err)
	}
	if len(l) == 0 {
		t.Fatalf("%s: expected a listing, found no items", path)
	}
	return l
}

func names(breaks []Break) (all []string) {
	for _, b := range breaks {
		all = append(all, b.Name)
	}
	return all
}
