package lockstep

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// The functions in this file take host paths. Package os would map each path again, and look for a link at every folder
// of it, which takes a tenth of the time of a small program's run.

// mayWrite is W_OK of access(2).
const mayWrite = 2

// exists reports whether the host has a file.
func exists(hostPath string) bool { return syscall.Lstat(hostPath, new(syscall.Stat_t)) == nil }

// makeHostFolder is like os.MkdirAll.
func makeHostFolder(hostPath string) error {
	err := syscall.Mkdir(hostPath, 0o755)
	if parent := filepath.Dir(hostPath); errors.Is(err, syscall.ENOENT) && parent != hostPath {
		if err := makeHostFolder(parent); err != nil {
			return err
		}
		err = syscall.Mkdir(hostPath, 0o755)
	}
	if err != nil && !isFolder(hostPath) {
		return &fs.PathError{Op: "mkdir", Path: hostPath, Err: err}
	}
	return nil
}

// writeHostFile is like os.WriteFile, for a file that only its owner may read.
func writeHostFile(hostPath, content string) error {
	descriptor, err := syscall.Open(hostPath, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return &fs.PathError{Op: "open", Path: hostPath, Err: err}
	}
	file := os.NewFile(uintptr(descriptor), hostPath)
	_, err = file.WriteString(content)
	return cmp.Or(err, file.Close())
}
