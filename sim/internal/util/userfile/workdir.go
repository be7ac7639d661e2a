package userfile

import (
	"os"
	"path/filepath"
)

// Absolute returns path as an absolute path, or unchanged if the working directory is unknown.
func Absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// Relative returns path relative to the working directory if it is below it, or else absolute.
func Relative(path string) string {
	if rel, err := filepath.Rel(Absolute("."), Absolute(path)); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return Absolute(path)
}

// Exists reports whether a path names a file or a folder. It follows links.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
