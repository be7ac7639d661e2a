package project

import (
	"os"
	"path/filepath"
)

// A Relocation replaces one checkout of a repository with another. Both paths are absolute. The zero value
// changes nothing.
type Relocation struct{ From, To string }

// Path returns the counterpart in To of a path or a glob in From. It returns any other path unchanged, and also one
// without a counterpart, such as an untracked file.
func (move Relocation) Path(path string) string {
	abs, err := filepath.Abs(path)
	if move.From == "" || path == "" || err != nil {
		return path
	}
	rest, inFrom := within(move.From, abs)
	if _, inTo := within(move.To, abs); !inFrom || inTo && len(move.To) > len(move.From) { // one checkout may contain the other
		return path
	}
	moved := filepath.Join(move.To, rest)
	if _, err := os.Stat(moved); err == nil {
		return moved
	}
	if matches, _ := filepath.Glob(moved); len(matches) > 0 {
		return moved
	}
	return path
}

// within returns path relative to dir, and whether dir contains it.
func within(dir, path string) (string, bool) {
	rest, err := filepath.Rel(dir, path)
	return rest, err == nil && filepath.IsLocal(rest)
}
