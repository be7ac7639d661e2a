package coverage

import (
	"go/build"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// loadRevision reads the packages of a module. helpers holds the files of the packages that only serve tests: no program imports
// them, and they import a test framework. Files that need build tags are left out, so a change of one is listed as unmapped.
func loadRevision(module string) (_ *Codebase, helpers map[string]bool) {
	isBuilt := func(f *source.ModuleFile) bool {
		matches, _ := build.Default.MatchFile(filepath.Split(filepath.Join(module, f.Name))) // a file with a malformed header is not built
		return matches && !source.IsTest(f.Name)
	}
	packages, linked := source.ReadPackages(module, func(folder string) bool { return folder == "testdata" }, isBuilt), map[string]bool{}
	packages.Link(linked, func(*source.ModuleFile) bool { return true }, packages.Programs()...)
	var sources []SourceFile
	helpers = map[string]bool{}
	for importPath, files := range packages {
		servesTests := !linked[importPath] && slices.ContainsFunc(files, func(f *source.ModuleFile) bool { return slices.ContainsFunc(f.Imports, isTestFramework) })
		for _, f := range files {
			if servesTests {
				helpers[f.Name] = true
			} else {
				sources = append(sources, SourceFile{Name: f.Name, Path: f.Name, AbsolutePath: filepath.Join(module, f.Name), Package: importPath, Text: f.Text})
			}
		}
	}
	return Load(sources), helpers
}

func isTestFramework(importPath string) bool {
	return importPath == "testing" || strings.HasPrefix(importPath, "github.com/onsi/")
}
