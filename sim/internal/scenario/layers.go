package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// A folder is a file system with a path prefix for display in errors and reports.
type folder struct {
	fs.FS
	shown string
}

// OnDisk returns the file system of a directory. Messages show its files below dir, exactly as
// given.
func OnDisk(dir string) fs.FS { return folder{os.DirFS(dir), dir} }

func (f folder) Display(name string) string {
	return filepath.Join(f.shown, filepath.FromSlash(name))
}

func (f folder) Stat(name string) (fs.FileInfo, error)      { return fs.Stat(f.FS, name) }
func (f folder) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(f.FS, name) }

// layers overlays several directories. A file in an earlier one hides the same file in later ones.
type layers []folder

func (l layers) Open(name string) (fs.File, error)     { return l.holding(name).Open(name) }
func (l layers) Stat(name string) (fs.FileInfo, error) { return l.holding(name).Stat(name) }
func (l layers) Display(name string) string            { return l.holding(name).Display(name) }

// ReadDir lists the entries of all layers.
func (l layers) ReadDir(name string) ([]fs.DirEntry, error) {
	var all []fs.DirEntry
	for _, f := range l {
		entries, _ := f.ReadDir(name) // a layer may not have this directory
		all = append(all, entries...)
	}
	return all, nil
}

// holding returns the first directory that has the file, even if it denies access: an error does
// not fall through to a later directory.
func (l layers) holding(name string) folder {
	for _, f := range l {
		if _, err := f.Stat(name); !errors.Is(err, fs.ErrNotExist) {
			return f
		}
	}
	return l[len(l)-1]
}

var errOutside = errors.New("the path leads outside the scenario's directory tree")

// confined is the directory "fixtures" in the directory tree, which is an absolute path without
// symlinks. Symlinks may point anywhere below tree but not outside it.
type confined struct{ tree string }

func (c confined) Open(name string) (fs.File, error) {
	return os.OpenInRoot(c.tree, filepath.Join("fixtures", filepath.FromSlash(name)))
}

// Stat lets callers detect a pipe without opening it. It returns errOutside for a symlink that
// points outside the directory c.tree.
func (c confined) Stat(name string) (fs.FileInfo, error) {
	root, err := os.OpenRoot(c.tree)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	inside := filepath.Join("fixtures", filepath.FromSlash(name))
	info, err := root.Stat(inside)
	if err == nil || errors.Is(err, fs.ErrPermission) {
		return info, err
	}
	// os.Root has no exported error for a path that escapes it. If the file is accessible without
	// os.Root, such an escape must be why access failed.
	if _, statErr := os.Stat(filepath.Join(c.tree, inside)); statErr == nil {
		return nil, errOutside
	}
	return nil, err
}
