package repofile

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// skippedFolders hold no manifests or programs of the project itself.
var skippedFolders = []string{".git", ".github", "node_modules", "vendor", "testdata", "third_party"}

// IsMarkdown reports whether a file has an extension of Markdown.
func IsMarkdown(path string) bool {
	return slices.Contains([]string{".md", ".mdx"}, strings.ToLower(filepath.Ext(path)))
}

// IsManifest reports whether a file has an extension that kubectl reads.
func IsManifest(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
}

// Walk calls visit with the relative path of each file below dir, except in skipped folders. It
// follows symbolic links to files, because some repositories link to manifests of dependencies.
func Walk(dir string, visit func(file string) error) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", dir, err)
		case entry.IsDir() && IsSkippedFolder(entry.Name()):
			return fs.SkipDir
		case entry.Type()&fs.ModeSymlink != 0:
			if info, err := os.Stat(filepath.Join(dir, name)); err != nil || !info.Mode().IsRegular() {
				return nil //nolint:nilerr // a broken link, or a link to a folder
			}
		case !entry.Type().IsRegular():
			return nil
		}
		return visit(filepath.FromSlash(name))
	})
}

// CompareDepth orders paths by their number of folders, then alphabetically.
func CompareDepth(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, "/"), strings.Count(b, "/")), strings.Compare(a, b))
}

// IsSkippedFolder reports whether discovery never reads a folder of that name.
func IsSkippedFolder(name string) bool { return slices.Contains(skippedFolders, name) }
