package hostfile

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

// The functions in this file take host paths. Package os would map each path again, and look for a link at every folder
// of it, which takes a tenth of the time of a small program's run.

// MayWrite is W_OK of access(2).
const MayWrite = 2

// Exists reports whether the host has a file.
func Exists(hostPath string) bool { return syscall.Lstat(hostPath, new(syscall.Stat_t)) == nil }

// MakeFolder is like os.MkdirAll.
func MakeFolder(hostPath string) error {
	err := syscall.Mkdir(hostPath, 0o755)
	if parent := filepath.Dir(hostPath); errors.Is(err, syscall.ENOENT) && parent != hostPath {
		if err := MakeFolder(parent); err != nil {
			return err
		}
		err = syscall.Mkdir(hostPath, 0o755)
	}
	if err != nil && !IsFolder(hostPath) {
		return &fs.PathError{Op: "mkdir", Path: hostPath, Err: err}
	}
	return nil
}

// Write is like os.WriteFile, for a file that only its owner may read.
func Write(hostPath, content string) error {
	descriptor, err := syscall.Open(hostPath, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return &fs.PathError{Op: "open", Path: hostPath, Err: err}
	}
	file := os.NewFile(uintptr(descriptor), hostPath)
	_, err = file.WriteString(content)
	return cmp.Or(err, file.Close())
}

// Create is os.Create, except that the file is not redirected to the pod's private copies.
func Create(name string) (*os.File, error) {
	fd, err := syscall.Open(name, syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return nil, &os.PathError{Op: "create", Path: name, Err: err}
	}
	return os.NewFile(uintptr(fd), name), nil
}

// IsBelow reports whether a clean path is a folder, or is within it.
func IsBelow(name, folder string) bool {
	rest, ok := strings.CutPrefix(name, folder)
	return ok && (rest == "" || rest[0] == '/')
}

// IsBelowAny is IsBelow for several folders.
func IsBelowAny(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return IsBelow(name, folder) })
}
