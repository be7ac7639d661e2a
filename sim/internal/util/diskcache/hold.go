package diskcache

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// Hold records a use of an entry, and keeps every process from trimming it until the result is closed or
// unreachable. Holding the folder of a part protects all its entries. If the entry is not in the cache, the
// error matches fs.ErrNotExist.
func Hold(path string) (io.Closer, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	_ = filelock.Lock(f, filelock.Shared) // on a file system without locks, the entry is still usable
	held, err := f.Stat()
	current, gone := os.Stat(path)
	isCurrent := gone == nil && os.SameFile(held, current)
	if err == nil && !isCurrent {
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

// remove removes an entry. The error is filelock.ErrHeld if a process holds the entry or its folder.
func (e entry) remove() error {
	for _, path := range []string{filepath.Dir(e.path), e.path} {
		f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
		if err != nil {
			continue // no process can hold it either
		}
		defer f.Close()
		if err := filelock.Lock(f, filelock.TryExclusive); errors.Is(err, filelock.ErrHeld) {
			return err
		}
	}
	return os.RemoveAll(e.path)
}
