package seededfiles

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// Undo puts the user's files back as they were before the run. If the run has changed a file of which there is no copy, Undo
// changes nothing and fails, because a new file may be the only copy, or a second run may overwrite it.
func (c *RunChanges) Undo() error {
	for _, o := range c.originals {
		if o.kind == wire.WasUncopied && isFileOrGone(o.path) {
			return fmt.Errorf("the suite has changed %s, of which vmreplay has no copy", o.path)
		}
	}
	// The originals come back first, so that an error or a signal loses none of them.
	var failures []error
	for _, o := range c.originals {
		if o.kind == wire.WasCopied {
			failures = append(failures, o.restore())
		}
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	created := slices.DeleteFunc(slices.Clone(c.originals), func(o original) bool { return o.kind != wire.WasAbsent })
	slices.SortFunc(created, func(a, b original) int { return cmp.Compare(b.path, a.path) }) // a folder follows its entries
	for _, o := range created {
		info, err := os.Lstat(o.path)
		if err != nil {
			continue
		}
		if err := os.Remove(o.path); err != nil && !info.IsDir() { // a folder stays if someone else has put a file there
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

// isFileOrGone is false for a named pipe or a device, which has no content to restore.
func isFileOrGone(path string) bool {
	info, err := os.Lstat(path)
	return err != nil || info.Mode().IsRegular()
}

func (o original) restore() error {
	info, err := os.Lstat(o.copy)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return os.MkdirAll(o.path, info.Mode().Perm())
	case isSameFile(o.path, o.copy):
		return nil
	}
	return copyFile(o.copy, o.path)
}

// copyFile copies a link, or a file with its permissions and its modification time. An existing file keeps its owner and its
// other names.
func copyFile(from, to string) error {
	info, err := os.Lstat(from)
	if err := cmp.Or(err, os.MkdirAll(filepath.Dir(to), 0o755)); err != nil {
		return err
	}
	if old, err := os.Lstat(to); err == nil && old.Mode().Type()|info.Mode().Type() != 0 {
		if err := os.Remove(to); err != nil {
			return err
		}
	}
	if info.Mode().Type() == fs.ModeSymlink {
		target, err := os.Readlink(from)
		return cmp.Or(err, os.Symlink(target, to))
	}
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	_ = os.Chmod(to, 0o600) // the file may be read-only, or missing
	if err := os.WriteFile(to, text, 0o600); err != nil {
		return err
	}
	return cmp.Or(os.Chmod(to, info.Mode().Perm()), os.Chtimes(to, time.Time{}, info.ModTime()))
}
