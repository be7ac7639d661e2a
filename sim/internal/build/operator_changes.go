package build

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/tripwire"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// withoutUnread leaves out the changes that cannot affect a build with the inputs in: those of tests, and edits of other
// files, such as documents or the code of another program. An added or deleted file stays, because it may change the inputs.
func (o *OperatorBuild) withoutUnread(changes ChangedFiles, in inputs) ChangedFiles {
	kept := maps.Clone(changes)
	maps.DeleteFunc(kept, func(name string, text []byte) bool {
		if source.IsTest(name) {
			return true
		}
		edited, err := os.Stat(filepath.Join(o.Builder.Go.Dir, name))
		if err != nil || text == nil || in.includesFiles {
			return false
		}
		return !slices.ContainsFunc(in.paths, func(path string) bool {
			if filepath.Base(path) != edited.Name() {
				return false
			}
			input, err := os.Stat(path) // the go command may name a folder by another path
			return err == nil && os.SameFile(input, edited)
		})
	})
	return kept
}

// Contrasts compares the program that has some files changed with each of some other versions.
func (o *OperatorBuild) Contrasts(changes ChangedFiles, others []ChangedFiles) ([]tripwire.Contrast, error) {
	in, err := o.inputsWith(changes)
	if err != nil {
		return nil, err
	}
	comparer, err := o.comparer()
	if err != nil {
		return nil, err
	}
	changes = o.withoutUnread(changes, in)
	var all []tripwire.Contrast
	for _, other := range others {
		// The other version can read further files only because of a global change, such as an import.
		other = o.withoutUnread(other, in)
		paths := o.pathsAround(changes, other)
		ownTexts, ownErr := o.textsOf(paths, changes)
		otherTexts, otherErr := o.textsOf(paths, other)
		if err := errors.Join(ownErr, otherErr); err != nil {
			return nil, err
		}
		all = append(all, comparer.Compare(ownTexts, otherTexts))
	}
	return all, nil
}

func (o *OperatorBuild) newComparer() (*tripwire.Comparer, error) {
	sources, err := o.sources()
	instrumented := map[string]bool{}
	for _, file := range sources {
		instrumented[file.Path] = true
	}
	return tripwire.NewComparer(instrumented), err
}

// pathsAround returns the paths of the changed files, and of the Go files beside them.
func (o *OperatorBuild) pathsAround(versions ...ChangedFiles) (paths []string) {
	for _, changes := range versions {
		for name := range changes {
			path := filepath.Join(o.Builder.Go.Dir, name)
			paths = append(paths, path, filepath.Join(filepath.Dir(path), source.FakesFile))
			paths = append(paths, source.Package(filepath.Dir(path))...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// textsOf returns some files as a build with the changes sees them, and the binding.
func (o *OperatorBuild) textsOf(paths []string, changes ChangedFiles) (tripwire.FileTexts, error) {
	texts := tripwire.FileTexts{filepath.Join(o.Builder.Go.PackageDir(), o.binding.FileName()): o.binding.Text}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		texts[path] = text
	}
	for name, text := range changes {
		texts[filepath.Join(o.Builder.Go.Dir, name)] = text
	}
	return texts, nil
}

// keyWithWires returns the key of the binary that has wires, given the key of the binary without them.
func (o *OperatorBuild) keyWithWires(key string, wires tripwire.Wiring) string {
	if len(wires) == 0 {
		return key
	}
	parts := []string{key}
	for _, wire := range wires {
		parts = append(parts, fmt.Sprint(o.Builder.relative(wire.Path), ":", wire.Offset))
	}
	return o.Builder.key(parts...)
}
