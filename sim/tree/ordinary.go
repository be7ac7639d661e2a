package tree

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story"
)

// ErrNoMain means that a controller cannot be built as an ordinary program.
//
// Deprecated: Only vmreplay itself is meant to use this name.
var ErrNoMain = errors.New("expected an operator that runs from its own main function, with its source")

// An Ordinary is a controller's program as go build makes it: with the unpatched runtime, and with nothing of vmreplay.
//
// Deprecated: Only vmreplay itself is meant to use this name.
type Ordinary struct {
	Binary string
	// Pod has the paths of its image relative to Dir.
	Pod lockstep.Pod
	Dir string
}

// BuildOrdinary builds the program of a controller with a patch set, or finds it in the cache.
//
// Deprecated: Only vmreplay itself is meant to use this name.
func (s *Subject) BuildOrdinary(c story.Controller, setName string) (*Ordinary, error) {
	from, setName := s.treeOf(c, setName)
	b := from.builder
	switch {
	case isBuiltIn(c):
		return nil, fmt.Errorf("%w, found the built-in model %s", ErrNoMain, c.Name)
	case b.tree.isBundled():
		return nil, fmt.Errorf("%w, found a bundle", ErrNoMain)
	case from.main == nil:
		return nil, fmt.Errorf("%w, found that a binding starts %s", ErrNoMain, c.Name)
	}
	set, err := parseSet(from.Patches, setName)
	if err != nil {
		return nil, err
	}
	patches := set.patches(from.Patches)
	key, err := b.binaryKey(patches)
	if err != nil {
		return nil, err
	}
	binary, _, err := b.cache.binary(key+"-ordinary", b.tree.packageDir()+" with the ordinary Go runtime", "", func(out string) error { return b.buildOrdinary(patches, out) })
	return &Ordinary{Binary: binary, Pod: *from.main, Dir: b.tree.packageDir()}, err
}

// buildOrdinary uses the user's own compiler flags, so it shares the build cache with the user's go build.
func (b *builder) buildOrdinary(patches []Patch, out string) error {
	changes, err := apply(b.tree.Dir, patches)
	if err != nil {
		return err
	}
	replace := map[string]string{}
	for _, c := range changes {
		path := filepath.Join(b.tree.Dir, c.path)
		if replace[path] = ""; !c.deleted {
			if replace[path], err = b.cache.file(filepath.Base(path), c.content); err != nil {
				return err
			}
		}
	}
	overlay, err := b.overlay(replace)
	if err != nil {
		return err
	}
	args := []string{"build", "-o=" + out, "-overlay=" + overlay, "-buildvcs=false"}
	if !b.tree.userSetsFlag("-ldflags") {
		args = append(args, "-ldflags=-s -w")
	}
	_, err = b.tree.run(append(append(args, b.tree.buildFlags()...), ".")...)
	return err
}
