package build

import (
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/build/binding"
	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// addFakes adds the files of fakes to the overlay, and redirects the functions that they replace. It runs after the
// instrumentation, whose IDs derive from the unchanged text.
func (t *operatorTarget) addFakes(sources []gocmd.ModuleSource) error {
	byFolder := map[string][]string{}
	for _, file := range sources {
		dir := filepath.Dir(file.Path)
		byFolder[dir] = append(byFolder[dir], file.Path)
	}
	t.files.names[fakes.PositionRoot] = ""
	var mistakes []error
	for _, dir := range slices.Sorted(maps.Keys(byFolder)) {
		mistakes = append(mistakes, t.addFakesOf(dir, byFolder[dir]))
	}
	return errors.Join(mistakes...)
}

// addFakesOf adds the fakes of the package in dir, if it has any. paths are the package's files.
func (t *operatorTarget) addFakesOf(dir string, paths []string) error {
	fakesPath := filepath.Join(dir, source.FakesFile)
	text, err := t.files.read(fakesPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	file, err := fakes.Parse(t.nameInModule(fakesPath), text)
	if err != nil {
		return err
	}
	texts := map[string][]byte{}
	for _, path := range paths {
		text, err := t.files.read(path)
		if errors.Is(err, fs.ErrNotExist) { // a patch has deleted it
			continue
		}
		if err != nil {
			return err
		}
		texts[path] = text
	}
	applied, err := file.Apply(texts, binding.ImportIn(t.own.Module.Path, "agent/bubble"))
	if err != nil {
		return err
	}
	t.changedSignatures = append(t.changedSignatures, applied.Suspects...)
	for path, text := range applied.Changed {
		t.files.put(path, text, t.nameInModule(path))
	}
	t.files.put(fakesPath, applied.Fakes, file.Name)
	return nil
}
