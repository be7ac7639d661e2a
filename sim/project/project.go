// Package project reads vmreplay.yaml, in which a project says once what its commands
// would need flags for: where its controllers come from, the kinds of its cluster, and
// where its scenarios are.
package project

import (
	"errors"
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
		path := filepath.Join(dir, Name)
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return Load(seen(path), cat)
		}
		if dir == filepath.Dir(dir) {
			return &File{}, nil
		}
		dir = filepath.Dir(dir)
	}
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
