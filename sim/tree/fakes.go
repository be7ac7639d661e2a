package tree

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/fakes"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// addFakes adds the files of fakes to the overlay, and redirects the functions that they replace. It runs after the
// instrumentation, whose IDs derive from the unchanged text.
func (b *builder) addFakes(replace, names map[string]string, put func(path string, content []byte, name string) error) error {
	b.changedSignatures = nil
	sources, err := b.sources()
	if err != nil {
		return nil //nolint:nilerr // the compiler reports what keeps the packages from being listed
	}
	byFolder := map[string][]string{}
	for _, path := range sources {
		byFolder[filepath.Dir(path)] = append(byFolder[filepath.Dir(path)], path)
	}
	names[fakes.PositionRoot] = ""
	var mistakes []error
	for _, dir := range slices.Sorted(maps.Keys(byFolder)) {
		mistakes = append(mistakes, b.addFakesOf(dir, byFolder[dir], replace, put))
	}
	return errors.Join(mistakes...)
}

// addFakesOf adds the fakes of the package in dir, if it has any. paths are the package's files.
func (b *builder) addFakesOf(dir string, paths []string, replace map[string]string, put func(path string, content []byte, name string) error) error {
	path := filepath.Join(dir, source.FakesFile)
	text, err := readOverlaid(path, replace)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	file, err := fakes.Parse(b.nameInModule(path), text)
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	for _, path := range paths {
		if files[path], err = readOverlaid(path, replace); errors.Is(err, fs.ErrNotExist) {
			delete(files, path)
		} else if err != nil {
			return err
		}
	}
	overlay, err := file.Apply(files, injectedPath(lockstepPath, b.module.path))
	if err != nil {
		return err
	}
	b.changedSignatures = append(b.changedSignatures, overlay.Suspects...)
	for path, text := range overlay.Changed {
		err = cmp.Or(err, put(path, text, b.nameInModule(path)))
	}
	return cmp.Or(err, put(path, overlay.Fakes, file.Name))
}

// readOverlaid returns the content that the overlay gives a file. A file that it deletes does not exist.
func readOverlaid(path string, replace map[string]string) ([]byte, error) {
	from, isReplaced := replace[path]
	if isReplaced && from == "" {
		return nil, fs.ErrNotExist
	}
	return os.ReadFile(cmp.Or(from, path))
}

func (b *builder) nameInModule(path string) string {
	if name, err := filepath.Rel(b.module.dir, path); err == nil {
		return filepath.ToSlash(name)
	}
	return path
}
