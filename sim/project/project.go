// Package project reads vmreplay.yaml, in which a project says once what its commands
// would need flags for: where its controllers come from, the kinds of its cluster, and
// where its scenarios are.
package project

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// Name is what the file is called, and Kind what it says that it is.
const (
	Name = "vmreplay.yaml"
	Kind = "Project"
)

// A File is what a project says of itself. Its paths are as one would type them in the
// current folder.
type File struct {
	Path      string // empty if the project has no file
	Trees     []Tree
	CRDs      []string
	Scenarios []string
	Findings  string // the folder of saved findings; it need not exist
	Settings  map[string]string
	story.Around
}

// A Tree is one source tree that controllers come from.
type Tree struct {
	Name string
	tree.Config
	// As says which variants of built-in controllers sets of patches stand for: SET=VARIANT.
	As []string
	// Plays is the type of controller, or the stand-in, of which it is the real program. Objects are
	// manifests with what it needs there.
	Plays   string
	Objects []string
	Pos     syntax.Pos
}

// Find reads the file of a folder or of the nearest one above it. Without one, the result
// is empty.
func Find(dir string, cat story.Catalog) (*File, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	for {
		path, err := Locate(seen(dir))
		if err != nil {
			return nil, err
		}
		if path != "" {
			return Load(seen(filepath.Join(dir, filepath.Base(path))), cat)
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

// Load reads one file. The error is a story.Errors with all that is wrong in it.
func Load(path string, cat story.Catalog) (*File, error) {
	scope := syntax.NewScope(cat)
	file := &File{Path: path}
	dir, name := filepath.Split(path)
	if r := scope.Open(story.OnDisk(filepath.Clean(dir)), name); r != nil && r.IsA(story.APIVersion, Kind) {
		d := &document{Reader: r, dir: filepath.Clean(dir), trees: syntax.Names{Sort: "tree"}}
		r.Read(r.Root, d.file(file))
	}
	if err := scope.Finish(path); err != nil {
		return nil, err
	}
	return file, nil
}

// Under is another file, with the kinds, settings and surroundings of this one behind its own.
func (f *File) Under(path string, cat story.Catalog) (*File, error) {
	over, err := Load(path, cat)
	if err != nil {
		return nil, err
	}
	if abs, err := filepath.Abs(path); err == nil && seen(abs) == f.Path {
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

// seen is a path as one would type it in the current folder.
func seen(path string) string {
	here, err := os.Getwd()
	if err != nil {
		return path
	}
	if relative, err := filepath.Rel(here, path); err == nil {
		return relative
	}
	return path
}
