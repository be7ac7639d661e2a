package compat

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/tools/txtar"
)

// checkout is the root of the module.
var checkout, _ = filepath.Abs("../../../../..")

// releases holds the files that each release wrote, in archives named RELEASE/NAME.txtar.
var releases = filepath.Join(checkout, "fixtures/releases")

// unpack extracts the archive RELEASE/NAME into a folder.
func unpack(name, dir string) error {
	archive, err := txtar.ParseFile(filepath.Join(releases, name+".txtar"))
	if err != nil {
		return err
	}
	files, err := txtar.FS(archive)
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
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
