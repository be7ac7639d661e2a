package coverage

import (
	"go/build"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A loadedRevision is the code of a module in one revision.
type loadedRevision struct {
	code    *Codebase
	sources []SourceFile
	// helpers holds the files of the packages that only serve tests: no program imports them, and they import a test framework.
	helpers    map[string]bool
	modulePath string
	packages   source.Packages
}

// loadRevision reads the packages of a module. Files that need build tags are left out, so a change of one is listed as unmapped.
func loadRevision(module string) loadedRevision {
	isBuilt := func(f *source.ModuleFile) bool {
		matches, _ := build.Default.MatchFile(filepath.Split(filepath.Join(module, f.Name))) // a file with a malformed header is not built
		return matches && !source.IsTest(f.Name)
	}
	packages, linked := source.ReadPackages(module, func(folder string) bool { return folder == "testdata" }, isBuilt), map[string]bool{}
	packages.Link(linked, anyFile, packages.Programs()...)
	var sources []SourceFile
	helpers := map[string]bool{}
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
	return loadedRevision{code: Load(sources), sources: sources, helpers: helpers, modulePath: source.ModulePath(module), packages: packages}
}

func anyFile(*source.ModuleFile) bool { return true }

func isTestFramework(importPath string) bool {
	return importPath == "testing" || strings.HasPrefix(importPath, "github.com/onsi/")
}

// codeWithout returns the code without some files.
func (r loadedRevision) codeWithout(files UnparsedFiles) *Codebase {
	if len(files) == 0 {
		return r.code
	}
	return Load(slices.DeleteFunc(slices.Clone(r.sources), func(s SourceFile) bool { return files.Has(s.Path) }))
}

// mayDependOn reports whether a file's package has one of some other files, or imports a package that has one.
func (r loadedRevision) mayDependOn(file string, others []string) bool {
	packageOf := func(file string) string { return path.Join(r.modulePath, path.Dir(file)) }
	reached := map[string]bool{}
	r.packages.Link(reached, anyFile, packageOf(file))
	return slices.ContainsFunc(others, func(other string) bool { return reached[packageOf(other)] })
}
