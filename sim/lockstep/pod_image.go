package lockstep

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// path maps a container path to a host path. Mounted files come first, then the repository files in
// the image, then the host's own files. Writes outside the mounts are copy-on-write: they go to a
// private directory, from which later reads are served, so the repository and the host never
// change.
func (m *mounts) path(name string, writes bool) string {
	name = m.absolute(name)
	if there := resolveUnder(m.hostPaths, name); there != "" {
		return there
	}
	isBelow := func(folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") }
	if slices.ContainsFunc([]string{m.root, "/dev", "/proc", "/sys"}, isBelow) {
		return name
	}
	own := filepath.Join(m.root, "image", name)
	var info syscall.Stat_t
	if syscall.Lstat(own, &info) == nil {
		return own
	}
	there := cmp.Or(resolveUnder(m.image, name), name)
	if !writes {
		return there
	}
	if err := copyForWrite(there, own); err != nil {
		return filepath.Join(m.root, "image", "none", name) // a missing directory, so that the write fails
	}
	return own
}

// absolute makes a container path absolute. A relative path is resolved against the container's
// working directory if a mount or image file is there, and otherwise against the process's.
func (m *mounts) absolute(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	if there := filepath.Join("/", m.workingDir, name); resolveUnder(m.hostPaths, there)+resolveUnder(m.image, there) != "" {
		return there
	}
	at, _ := syscall.Getwd() // on failure the path resolves against /, where it will not be found
	return filepath.Join("/", at, name)
}

// resolveUnder maps name to a host path if it is a key of places or lies below one. Otherwise it
// returns "".
func resolveUnder(places map[string]string, name string) string {
	for folder := name; folder != "/"; folder = filepath.Dir(folder) {
		if there, ok := places[folder]; ok {
			return there + name[len(folder):]
		}
	}
	return ""
}

// copyForWrite copies a host file to its private path, or creates the private directory, so that
// the program can modify it.
func copyForWrite(name, own string) error {
	if err := os.MkdirAll(filepath.Dir(own), 0o755); err != nil {
		return err
	}
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return os.Mkdir(own, 0o755)
	case !info.Mode().IsRegular():
		return nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return os.WriteFile(own, text, info.Mode())
}
