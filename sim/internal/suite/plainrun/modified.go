package plainrun

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// sourceExtensions are those of code, of go.mod, and of manifests such as CRDs.
var sourceExtensions = []string{".go", ".mod", ".yaml", ".yml"}

// ModifiedFile returns a source file of the module that was written after the run began, or "". Unlike a hash of the
// sources, a time costs the plain run nothing.
func (s *TracedSuite) ModifiedFile() (file string) {
	_ = fs.WalkDir(os.DirFS(s.Module.Dir), ".", func(name string, e fs.DirEntry, _ error) error { // the build reports what cannot be read
		switch {
		case e == nil || name == ".":
		case e.IsDir() && isIgnoredFolder(e.Name()):
			return fs.SkipDir
		case slices.Contains(sourceExtensions, path.Ext(name)) && s.precedes(e):
			file = name
			return fs.SkipAll
		}
		return nil
	})
	return file
}

func (s *TracedSuite) precedes(e fs.DirEntry) bool {
	info, err := e.Info()
	return err == nil && info.ModTime().After(s.Began)
}

func isIgnoredFolder(name string) bool {
	return strings.HasPrefix(name, ".") || name == "node_modules"
}
