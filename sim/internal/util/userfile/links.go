package userfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// CheckFolder returns nil if path leads to a folder. Otherwise, its error says what is there, as in "found none".
func CheckFolder(path string) error {
	info, err := os.Stat(path)
	target, notLink := os.Readlink(path)
	switch {
	case err == nil && info.IsDir():
		return nil
	case err == nil:
		return errors.New("found a file")
	case errors.Is(err, syscall.ELOOP):
		return errors.New("found a symbolic link that loops")
	case errors.Is(err, fs.ErrPermission):
		return errors.New("found no permission to read it")
	case err != nil && notLink == nil:
		return fmt.Errorf("found a symbolic link to the missing %s", target)
	}
	return errors.New("found none")
}

// RealPath returns the absolute path without symbolic links, as git reports paths. For a path that does not exist,
// it returns the absolute form.
func RealPath(path string) string {
	path = Absolute(path)
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

// WalkDir is like filepath.WalkDir, and also enters a root that is a link to a folder.
func WalkDir(root string, visit fs.WalkDirFunc) error {
	if CheckFolder(root) != nil {
		return filepath.WalkDir(root, visit)
	}
	entered := root + string(filepath.Separator) // with the separator, the system follows the link
	return filepath.WalkDir(entered, func(path string, entry fs.DirEntry, err error) error {
		if path == entered {
			path = root
		}
		return visit(path, entry, err)
	})
}
