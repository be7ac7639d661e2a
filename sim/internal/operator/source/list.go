package source

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// FakesFile is the name of the file that holds the fakes of a package's functions.
const FakesFile = "vmreplay_fakes.go"

// IsCode reports whether a path names a Go file that is neither a test nor a file of fakes.
func IsCode(path string) bool {
	return filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go") && filepath.Base(path) != FakesFile
}

// Package returns the paths of the Go files in a folder, without its tests. A folder that cannot be read has none.
func Package(dir string) (paths []string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if IsCode(entry.Name()) {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

// List returns the paths of all files below root in lexical order. It does not enter hidden folders, folders of
// vendored code, and the folders for whose names skip, which may be nil, returns true. If a folder cannot be read,
// List returns the files of the other folders, and the first error.
func List(root string, skip func(folder string) bool) (paths []string, firstErr error) {
	_ = userfile.WalkDir(root, func(path string, entry fs.DirEntry, err error) error { // the callback only skips
		switch {
		case err != nil:
			firstErr = cmp.Or(firstErr, err)
			return fs.SkipDir
		case !entry.IsDir():
			paths = append(paths, path)
		case path != root && (isForeign(entry.Name()) || skip != nil && skip(entry.Name())):
			return fs.SkipDir
		}
		return nil
	})
	return paths, firstErr
}

// isForeign reports whether a folder of that name holds no code of the project itself.
func isForeign(folder string) bool {
	return strings.HasPrefix(folder, ".") || folder == "vendor" || folder == "node_modules"
}

// ModulePath returns the module path that the go.mod file in a folder declares, or "" if the folder has none.
func ModulePath(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	return modfile.ModulePath(text)
}
