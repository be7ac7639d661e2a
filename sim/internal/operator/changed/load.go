package changed

import (
	"go/build"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A goPackage is one package of a module, without its tests.
type goPackage struct {
	sources []coverage.Source
	imports []string
	isMain  bool
}

// load reads the packages of a module. helpers holds the files of the packages that only serve tests: no program imports
// them, and they import a test framework.
func load(module string) (_ *coverage.Program, helpers map[string]bool) {
	packages := readPackages(module)
	linked := map[*goPackage]bool{nil: true}
	var link func(*goPackage)
	link = func(p *goPackage) {
		if !linked[p] {
			linked[p] = true
			for _, name := range p.imports {
				link(packages[name])
			}
		}
	}
	for _, p := range packages {
		if p.isMain {
			link(p)
		}
	}
	var sources []coverage.Source
	helpers = map[string]bool{}
	for _, p := range packages {
		if linked[p] || !slices.ContainsFunc(p.imports, isTestFramework) {
			sources = append(sources, p.sources...)
			continue
		}
		for _, s := range p.sources {
			helpers[s.Path] = true
		}
	}
	return coverage.Load(sources), helpers
}

func isTestFramework(importPath string) bool {
	return importPath == "testing" || strings.HasPrefix(importPath, "github.com/onsi/")
}

// readPackages returns the packages of a module by import path. It leaves out the files that cannot be read or that need
// build tags, so a change of one is listed as unmapped.
func readPackages(module string) map[string]*goPackage {
	packages, prefix := map[string]*goPackage{}, source.ModulePath(module)
	files, _ := source.List(module, func(folder string) bool { return folder == "testdata" })
	for _, file := range files {
		if !source.IsCode(file) || source.ModuleOf(filepath.Dir(file)) != module {
			continue
		}
		text, err := os.ReadFile(file)
		if isBuilt, _ := build.Default.MatchFile(filepath.Split(file)); err != nil || !isBuilt {
			continue
		}
		name := filepath.ToSlash(strings.TrimPrefix(file, module+string(filepath.Separator)))
		importPath := path.Join(prefix, path.Dir(name))
		if packages[importPath] == nil {
			packages[importPath] = &goPackage{}
		}
		p := packages[importPath]
		clause, imports, _ := source.Header(text) // the build reports a syntax error
		p.isMain, p.imports = clause == "main", append(p.imports, imports...)
		p.sources = append(p.sources, coverage.Source{Name: name, Path: name, AbsolutePath: file, Package: importPath, Text: text})
	}
	return packages
}
