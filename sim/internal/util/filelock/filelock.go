// Package filelock locks files and folders against other processes. A lock lasts until its file is closed, and the kernel
// releases it however the process ends.
package filelock

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// A LockMode says whom a lock excludes, and whether the caller waits for it.
type LockMode int

// The values of LockMode.
const (
	Shared       LockMode = syscall.LOCK_SH
	Exclusive    LockMode = syscall.LOCK_EX
	TryExclusive LockMode = syscall.LOCK_EX | syscall.LOCK_NB // fails with ErrHeld instead of waiting
)

// ErrHeld means that somebody else has a lock. Any other error of Lock means that the file system has no locks.
var ErrHeld error = syscall.EWOULDBLOCK

// Lock locks an open file.
func Lock(f *os.File, mode LockMode) error {
	for {
		err := syscall.Flock(int(f.Fd()), int(mode))
		if !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}

// Open opens a file with the arguments of os.OpenFile, and locks it.
func Open(path string, flag int, perm fs.FileMode, mode LockMode) (*os.File, error) {
	f, err := os.OpenFile(path, flag, perm)
	if err != nil {
		return nil, err
	}
	if err := Lock(f, mode); err != nil {
		f.Close()
		return nil, &fs.PathError{Op: "lock", Path: path, Err: err}
	}
	return f, nil
}
