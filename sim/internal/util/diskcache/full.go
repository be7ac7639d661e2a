package diskcache

import (
	"errors"
	"fmt"
	"syscall"
)

// IsFull reports whether an error is due to a full disk or an exhausted quota.
func IsFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// A fullError adds the remedy to an error of a full disk.
type fullError struct{ error }

func (e fullError) Error() string {
	return fmt.Sprintf("the disk is full: %v\nfree some space and repeat the command: `vmreplay cache trim --to 0` keeps the saved findings, and `go clean -cache` empties Go's build cache", e.error)
}

func (e fullError) Unwrap() error { return e.error }

// ExplainFull adds the remedy to an error of a full disk, and returns any other error unchanged.
func ExplainFull(err error) error {
	if _, explained := errors.AsType[fullError](err); explained || !IsFull(err) {
		return err
	}
	return fullError{err}
}

// MakeRoom removes the least recently used entries until the cache's disk has the wanted space, or none is left
// to remove. It reports no error: the write that needs the space does.
func (c *Cache) MakeRoom(wanted Size) {
	var disk syscall.Statfs_t
	if syscall.Statfs(c.Dir, &disk) == nil && disk.Blocks > 0 { // some network file systems report no size
		c.free(wanted - Size(disk.Bavail)*Size(disk.Bsize))
	}
}

func (c *Cache) free(missing Size) {
	if missing > 0 {
		_, _ = c.trim(func(total Size) Size { return total - missing })
	}
}
