package gocmd

import (
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// OwnPackage returns the name and the module of the package in PackageDir.
func (t *GoTool) OwnPackage() (*ListedPackage, error) {
	found, err := t.List("-find", "-json=Dir,Name,ImportPath,Module", ".")
	if err != nil {
		return nil, err
	}
	if len(found) != 1 || found[0].Module == nil {
		return nil, fmt.Errorf("%s: the package is not in a module: expected a go.mod in it or above it", t.PackageDir())
	}
	return &found[0], nil
}

// Find returns the folders and the modules of those packages that the checkout's modules provide, by import path.
func (t *GoTool) Find(importPaths ...string) map[string]*ListedPackage {
	cached := openFindCache(t, importPaths)
	found := cached.load()
	unknown := slices.DeleteFunc(slices.Clone(importPaths), func(importPath string) bool { return found[importPath] != nil })
	maps.Copy(found, findUncached(t, unknown...))
	if len(unknown) == 0 || openFindCache(t, importPaths) == cached { // go.mod may have changed while the go command ran
		cached.save(found)
	}
	return found
}

// FindDownloaded is like GoTool.Find, and leaves out each package whose module would have to be downloaded.
func FindDownloaded(t *GoTool, importPaths ...string) map[string]*ListedPackage {
	offline := *t
	offline.staysOffline = true
	return offline.Find(importPaths...)
}

func findUncached(t *GoTool, importPaths ...string) map[string]*ListedPackage {
	found := map[string]*ListedPackage{}
	if len(importPaths) == 0 {
		return found
	}
	listed, err := t.List(append([]string{"-e", "-find", "-json=Dir,ImportPath,Module", "--"}, importPaths...)...)
	// One package fails the whole command if only a dependency's go.mod names its module.
	if err != nil && len(importPaths) > 1 {
		for _, importPath := range importPaths {
			maps.Copy(found, findUncached(t, importPath))
		}
	}
	for i := range listed {
		if listed[i].Dir != "" {
			found[listed[i].ImportPath] = &listed[i]
		}
	}
	return found
}

// MayRequire reports whether a module can be in the build. To look for a package of any other module, the go command would
// load the whole module graph, which may need downloads.
func (t *GoTool) MayRequire(module string) bool {
	files := t.ModuleFiles()
	mod, err := os.ReadFile(files["go.mod"])
	if err != nil || files["go.work"] != "" || strings.Contains(string(mod), module) {
		return true
	}
	if namesAllProviders(mod) {
		return false
	}
	sums, _ := os.ReadFile(files["go.sum"]) // a module without downloads has none
	for line := range strings.Lines(string(sums)) {
		if strings.HasPrefix(line, module+" ") && !strings.Contains(line, "/go.mod ") {
			return true
		}
	}
	return false
}

// namesAllProviders reports whether a go.mod names every module that provides a package to its own. Before Go 1.17 only go.sum
// did. That file also has the modules that only the tests of dependencies import, such as Ginkgo for controller-runtime.
func namesAllProviders(goMod []byte) bool {
	parsed, err := modfile.ParseLax("go.mod", goMod, nil)
	return err == nil && parsed.Go != nil && version.Compare("go"+parsed.Go.Version, "go1.17") >= 0
}

// A ModuleSource is a Go file of the checkout's own module.
type ModuleSource struct {
	// Path is absolute.
	Path string
	// Name is relative to the module, with forward slashes.
	Name string
	// Package is the import path of the file's package.
	Package string
}

// Sources returns the files of the checkout's own module from which the package in PackageDir is built.
func (t *GoTool) Sources() ([]ModuleSource, error) {
	packages, err := t.ListPackages([]string{"-e"}, nil)
	if err != nil {
		return nil, err
	}
	module := t.ModuleDir()
	var files []ModuleSource
	for i := range packages {
		p := &packages[i]
		for _, file := range p.GoFiles {
			path := filepath.Join(p.Dir, file)
			if p.Module == nil || !p.Module.Main || !source.IsCode(path) {
				continue
			}
			name, err := filepath.Rel(module, path)
			if err != nil {
				return nil, err
			}
			files = append(files, ModuleSource{Path: path, Name: filepath.ToSlash(name), Package: p.ImportPath})
		}
	}
	return files, nil
}
