package tree

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// Limits of the cache. A binary takes about 20 to 100 MB, so they allow several patch sets of
// several trees. Overlay files are small and are needed only during a build.
const (
	keepBinaries = 64
	keepBytes    = 4 << 30 // total size of the binaries
	keepFor      = 30 * 24 * time.Hour
)

// A cache is a directory of binaries and overlay files.
type cache struct {
	dir      string
	progress io.Writer // receives messages about slow builds; may be nil
	// announceAfter is how long a build may take before it is announced.
	announceAfter time.Duration
}

// openCache opens the cache in dir, or in the user's cache directory if dir is empty.
func openCache(dir string) (*cache, error) {
	if dir == "" {
		base, err := os.UserCacheDir()
		if err != nil {
			return nil, fmt.Errorf("cannot find a cache directory: set XDG_CACHE_HOME or HOME: %w", err)
		}
		dir = filepath.Join(base, "vmreplay", "gate")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	return &cache{dir: dir, announceAfter: 2 * time.Second}, errors.Join(os.MkdirAll(filepath.Join(dir, "bin"), 0o755), os.MkdirAll(filepath.Join(dir, "src"), 0o755))
}

// binary returns the binary for a key, and calls create if it is not cached. If several processes
// need the same binary, only one creates it. what and which describe it in progress messages.
func (c *cache) binary(key, what, which string, create func(path string) error) (path string, made bool, err error) {
	path = filepath.Join(c.dir, "bin", key)
	used := func() bool { now := time.Now(); return os.Chtimes(path, now, now) == nil } // prune reads the modification time
	if used() {
		return path, false, nil
	}
	built := c.announceBuild(what, which)
	defer func() { built(made) }()
	unlock, err := c.lock(key)
	if err != nil {
		return "", false, err
	}
	defer unlock()
	if used() {
		return path, false, nil
	}
	fresh := path + ".new"
	if err := create(fresh); err != nil {
		return "", false, err
	}
	if err := os.Rename(fresh, path); err != nil {
		return "", false, err
	}
	done, err := c.lock("prune")
	if err != nil {
		return "", false, err
	}
	defer done()
	return path, true, c.prune()
}

// lock takes a named lock that is shared between processes, for example to build one binary.
func (c *cache) lock(what string) (unlock func(), err error) {
	f, err := os.OpenFile(filepath.Join(c.dir, "src", what+".lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		f.Close()
		return nil, fmt.Errorf("lock %s: %w", f.Name(), err)
	}
	return func() { f.Close() }, nil
}

// prune removes files that have not been used for keepFor, and the least recently used binaries
// beyond the count and size limits. The caller holds the prune lock.
func (c *cache) prune() error {
	oldest := time.Now().Add(-keepFor)
	sources, err := c.newestFirst("src")
	if err != nil {
		return err
	}
	for _, f := range sources {
		if f.ModTime().Before(oldest) {
			err = errors.Join(err, os.Remove(filepath.Join(c.dir, "src", f.Name())))
		}
	}
	binaries, problem := c.newestFirst("bin")
	err = errors.Join(err, problem)
	var size int64
	for i, f := range binaries {
		size += f.Size()
		// Always keep the newest binary: it was just built and is about to run.
		if i > 0 && (i >= keepBinaries || size > keepBytes || f.ModTime().Before(oldest)) {
			err = errors.Join(err, os.Remove(filepath.Join(c.dir, "bin", f.Name())))
		}
	}
	return err
}

// newestFirst lists a directory of the cache, most recently used first.
func (c *cache) newestFirst(folder string) ([]fs.FileInfo, error) {
	entries, err := os.ReadDir(filepath.Join(c.dir, folder))
	if err != nil {
		return nil, err
	}
	var all []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			all = append(all, info)
		}
	}
	slices.SortFunc(all, func(a, b fs.FileInfo) int {
		return cmp.Or(b.ModTime().Compare(a.ModTime()), cmp.Compare(a.Name(), b.Name()))
	})
	return all, nil
}

// file stores content and returns its path. The path depends only on name and content, so that Go's
// build cache recognizes the file.
func (c *cache) file(name string, content []byte) (string, error) {
	sum := sha256.Sum256(content)
	path := filepath.Join(c.dir, "src", hex.EncodeToString(sum[:16])+"-"+name)
	if have, err := os.ReadFile(path); err == nil && sha256.Sum256(have) == sum {
		now := time.Now() // record the use for prune
		return path, os.Chtimes(path, now, now)
	}
	f, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return "", err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(err, os.Remove(f.Name()))
	}
	return path, os.Rename(f.Name(), path)
}
