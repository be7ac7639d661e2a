package source

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// ModuleOf returns the nearest folder at or above folder that has a go.mod, or "".
func ModuleOf(folder string) string {
	start, err := filepath.Abs(folder)
	for dir := start; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return ""
}

// A ModuleFile is a Go file of a module, with its header.
type ModuleFile struct {
	// Name is relative to the module, and Package is the import path of the file's folder.
	Name, Package string
	// Clause is the name in the package clause.
	Clause  string
	Imports []string
	Text    []byte
}

// Packages holds the files of a module by import path. Unlike go list, it can see the files behind every build tag, and
// needs no dependency.
type Packages map[string][]*ModuleFile

// ReadPackages returns the code and the tests of the module in dir, without the files that cannot be read or that keep
// rejects. Like List, it does not enter the folders for whose names skip returns true.
func ReadPackages(dir string, skip func(folder string) bool, keep func(*ModuleFile) bool) Packages {
	packages, prefix := Packages{}, ModulePath(dir)
	files, _ := List(dir, skip) // go cannot read the rest either
	for _, file := range files {
		if !IsCode(file) && !IsTest(file) || ModuleOf(filepath.Dir(file)) != dir {
			continue
		}
		text, err := os.ReadFile(file)
		name := filepath.ToSlash(strings.TrimPrefix(file, dir+string(filepath.Separator)))
		f := &ModuleFile{Name: name, Package: path.Join(prefix, path.Dir(name)), Text: text}
		f.Clause, f.Imports, _ = Header(text) // the build reports a syntax error
		if err == nil && keep(f) {
			packages[f.Package] = append(packages[f.Package], f)
		}
	}
	return packages
}

// IsTest reports whether a file holds Go tests.
func IsTest(file string) bool { return strings.HasSuffix(file, "_test.go") }

// Programs returns the import paths of the main packages, in no particular order.
func (p Packages) Programs() (all []string) {
	for importPath, files := range p {
		if slices.ContainsFunc(files, func(f *ModuleFile) bool { return f.Clause == "main" && !IsTest(f.Name) }) {
			all = append(all, importPath)
		}
	}
	return all
}

// Link adds some packages to a set, with all that the module's own packages among them import. It follows the imports of
// the files that are built, which never include tests.
func (p Packages) Link(set map[string]bool, isBuilt func(*ModuleFile) bool, importPaths ...string) {
	for _, importPath := range importPaths {
		if set[importPath] {
			continue
		}
		set[importPath] = true
		for _, f := range p[importPath] {
			if !IsTest(f.Name) && isBuilt(f) {
				p.Link(set, isBuilt, f.Imports...)
			}
		}
	}
}
