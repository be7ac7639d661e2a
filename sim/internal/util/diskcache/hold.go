package diskcache

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// Hold records a use of an entry, and keeps every process from trimming it until the result is closed or
// unreachable. Holding the folder of a part protects all its entries. If the entry is not in the cache, the
// error matches fs.ErrNotExist.
func Hold(path string) (io.Closer, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	_ = flock(f, syscall.LOCK_SH) // on a file system without locks, the entry is still usable
	held, err := f.Stat()
	if current, gone := os.Stat(path); err == nil && (gone != nil || !os.SameFile(held, current)) {
		err = &fs.PathError{Op: "hold", Path: path, Err: fs.ErrNotExist} // it was trimmed before the lock was granted
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	now := time.Now()
	_ = os.Chtimes(path, now, now) // in a read-only cache, the order of use does not matter
	return f, nil
}

// errHeld means that a process holds an entry.
var errHeld = errors.New("in use")

// remove removes an entry, unless a process holds it or its folder.
func (e entry) remove() error {
	for _, path := range []string{filepath.Dir(e.path), e.path} {
		f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
		if err != nil {
			continue // no process can hold it either
		}
		defer f.Close()
		if errors.Is(flock(f, syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
			return errHeld
		}
	}
	return os.RemoveAll(e.path)
}

func flock(f *os.File, how int) error {
	for {
		if err := syscall.Flock(int(f.Fd()), how); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
