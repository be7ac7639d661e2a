// Package project reads and writes vmreplay.yaml. The file holds what commands would otherwise need flags for: the source
// trees of the controllers, the CRDs, and the location of the scenarios.
package project

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Name is the name of the file, and Kind the value of its kind field.
const (
	Name = "vmreplay.yaml"
	Kind = "Project"
)

// A File is the content of vmreplay.yaml. Its paths are absolute or relative to the working
// directory.
type File struct {
	Path      string // empty if the project has no file
	Trees     []Tree
	CRDs      []string
	Scenarios []string
	Findings  string // the folder of saved findings; it need not exist
	Settings  map[string]string
	// Real holds the folder of each checkout that runs as a real neighbour, by the neighbour's name.
	Real map[string]string
	// RealEnvtest lists the folders of the packages that vmreplay test does not simulate. Each may end in "/...".
	RealEnvtest []string
	// Simulate lists, in the same way, the packages that vmreplay test simulates although they do not use envtest.
	Simulate []string
	// Kubernetes is the version that the API servers of suites emulate, such as "1.35", or "".
	Kubernetes string
	// Answers add to what vmreplay try discovers about the operator.
	Answers operator.List
	scenario.Around
}

// A Tree is a source tree from which a controller is built.
type Tree struct {
	Name string
	checkout.Config
	// As maps sets of source patches to the equivalent variants of a built-in controller. Each
	// entry is SET=VARIANT.
	As []string
	// Plays names the built-in controller type or simulated cluster component that the source
	// tree's real program replaces. Objects are the manifests that the program needs for that.
	Plays   string
	Objects []string
	Pos     syntax.Pos
}

// Find reads the project file in dir or in the nearest folder above it. If there is none, it
// returns an empty File.
func Find(dir string, cat scenario.Catalog) (*File, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	for {
		path, err := Locate(relativePath(dir))
		if err != nil {
			return nil, err
		}
		if path != "" {
			return Load(relativePath(filepath.Join(dir, filepath.Base(path))), cat)
		}
		if dir == filepath.Dir(dir) {
			return &File{}, nil
		}
		dir = filepath.Dir(dir)
	}
}

// Locate returns the path of the project file in dir, or "" if there is none. The file may be named
// vmreplay.yaml or vmreplay.yml; having both is an error.
func Locate(dir string) (string, error) {
	var found []string
	for _, name := range []string{Name, "vmreplay.yml"} {
		path := filepath.Join(dir, name)
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			found = append(found, path)
		}
	}
	switch len(found) {
	case 0:
		return "", nil
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("expected one project file, found both %s and %s: merge them and delete one", found[0], found[1])
}

// Load reads one project file. An error is a scenario.Errors that lists every problem in the file.
func Load(path string, cat scenario.Catalog) (*File, error) { return Relocation{}.Load(path, cat) }

// Load is like the function Load, but relocates the paths in the file.
func (move Relocation) Load(path string, cat scenario.Catalog) (*File, error) {
	scope := syntax.NewScope(cat)
	file := &File{Path: path}
	dir, name := filepath.Split(path)
	if r := scope.Open(scenario.OnDisk(filepath.Clean(dir)), name); r != nil && r.IsA(scenario.APIVersion, Kind) {
		d := &document{Reader: r, dir: filepath.Clean(dir), move: move, trees: syntax.Names{Sort: "tree"}}
		r.Read(r.Root, d.file(file))
		operator.CheckBlanks(r, r.Root)
	}
	if err := scope.Finish(path); err != nil {
		return nil, err
	}
	return file, nil
}

// Under loads the project file at path and layers it over f: the result also has the CRDs, settings
// and stubs of f, with lower precedence.
func (f *File) Under(path string, cat scenario.Catalog) (*File, error) {
	return Relocation{}.Under(f, path, cat)
}

// Under is like File.Under, but relocates the paths in the file at path.
func (move Relocation) Under(f *File, path string, cat scenario.Catalog) (*File, error) {
	over, err := move.Load(path, cat)
	if err != nil {
		return nil, err
	}
	if abs, err := filepath.Abs(path); err == nil && relativePath(abs) == f.Path {
		return over, nil
	}
	settings := map[string]string{}
	maps.Copy(settings, f.Settings)
	maps.Copy(settings, over.Settings)
	over.Settings, over.Around = settings, over.Before(f.Around)
	for _, crds := range f.CRDs {
		if !slices.Contains(over.CRDs, crds) {
			over.CRDs = append(over.CRDs, crds)
		}
	}
	return over, nil
}

// relativePath makes an absolute path relative to the working directory, if possible.
func relativePath(path string) string {
	here, err := os.Getwd()
	if err != nil {
		return path
	}
	if relative, err := filepath.Rel(here, path); err == nil {
		return relative
	}
	return path
}
