package fakes

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Find returns the files of fakes below a folder. Their names are relative to that folder. It leaves out a file with
// mistakes, because the build reports those.
func Find(root string) (found []*FakesFile) {
	paths, _ := source.List(root, nil) // a folder that cannot be read holds no package of the build
	for _, path := range paths {
		if filepath.Base(path) != source.FakesFile {
			continue
		}
		text, unread := os.ReadFile(path)
		name, _ := filepath.Rel(root, path) // List returns paths below root
		if file, err := Parse(filepath.ToSlash(name), text); unread == nil && err == nil {
			found = append(found, file)
		}
	}
	return found
}

// CopyTo gives the file to another revision of the module, which is in the folder root. A revision that has its own
// file keeps it. The error says why the fakes do not fit the revision's functions.
func (f *FakesFile) CopyTo(root string) error {
	path := filepath.Join(root, filepath.FromSlash(f.Name))
	files := map[string][]byte{}
	for _, code := range source.Read(source.Package(filepath.Dir(path))...) {
		files[code.Path] = code.Text
	}
	if _, err := os.Lstat(path); err == nil || len(files) == 0 {
		return nil
	}
	overlay, err := f.Apply(files, "bubble")
	if err = errors.Join(append(overlay.Suspects, err)...); err != nil {
		return err
	}
	return os.WriteFile(path, f.text, 0o644)
}
