package initcmd

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/build/project"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// pathsOf returns the patterns for the files of a repository that the suites of a module may depend on, or nil for all files.
func pathsOf(root, module string) (patterns []string) {
	if module == root {
		return nil
	}
	for _, path := range slices.Concat([]string{module}, localModules(root, module), namedOutside(root, module)) {
		name, _ := filepath.Rel(root, path) // both are absolute
		pattern := literalPattern(filepath.ToSlash(name))
		switch {
		case name == ".":
			return nil
		case !filepath.IsLocal(name):
		case isRepository(path): // git shows a new commit of a submodule as a change of the folder's own name
			patterns = append(patterns, pattern, pattern+"/**")
		case userfile.CheckFolder(path) == nil:
			patterns = append(patterns, pattern+"/**")
		default:
			patterns = append(patterns, pattern)
		}
	}
	slices.Sort(patterns)
	return slices.Compact(patterns)
}

// foldersAbove returns the folders from the parent of a module up to the root of its repository.
func foldersAbove(root, module string) (all []string) {
	for dir := module; dir != root && dir != filepath.Dir(dir); {
		dir = filepath.Dir(dir)
		all = append(all, dir)
	}
	return all
}

// localModules returns the folders that a module's go.mod or its workspace put in place of downloads, and the workspace's file.
func localModules(root, module string) (paths []string) {
	add := func(dir, path string) {
		if modfile.IsDirectoryPath(path) && !filepath.IsAbs(path) {
			paths = append(paths, filepath.Join(dir, path))
		}
	}
	text, _ := os.ReadFile(filepath.Join(module, "go.mod")) // the go command has listed the module's suites
	if f, err := modfile.Parse("go.mod", text, nil); err == nil {
		for _, replaced := range f.Replace {
			add(module, replaced.New.Path)
		}
	}
	for _, dir := range append([]string{module}, foldersAbove(root, module)...) {
		text, err := os.ReadFile(filepath.Join(dir, "go.work"))
		if err != nil {
			continue
		}
		add(dir, "./go.work")
		if f, err := modfile.ParseWork("go.work", text, nil); err == nil {
			for _, used := range f.Use {
				add(dir, "./"+used.Path)
			}
			for _, replaced := range f.Replace {
				add(dir, replaced.New.Path)
			}
		}
	}
	return paths
}

// namedOutside returns the files and folders beside a module that its code names, such as a folder of CRDs, and vmreplay's settings.
func namedOutside(root, module string) (paths []string) {
	named := source.PathElements{project.Name: true}
	files, _ := source.List(module, nil) // an unreadable folder is not compiled either
	for _, file := range files {
		if filepath.Ext(file) == ".go" {
			named.AddFile(file)
		}
	}
	own := module
	for _, dir := range foldersAbove(root, module) {
		entries, _ := os.ReadDir(dir) // the module is in this folder
		for _, entry := range entries {
			if path := filepath.Join(dir, entry.Name()); path != own && named[entry.Name()] {
				paths = append(paths, path)
			}
		}
		own = dir
	}
	return paths
}

var specialInPattern = regexp.MustCompile(`[*?+\[\]!]`)

// literalPattern returns the filter of a workflow that matches only one name.
func literalPattern(name string) string { return specialInPattern.ReplaceAllString(name, `\$0`) }
