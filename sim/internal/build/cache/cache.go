// Package cache stores the binaries that vmreplay builds and the files of their overlays, for all processes of a user.
package cache

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// roomForBuild is the free disk space that the cache tries to leave for a build.
const roomForBuild = 512 * diskcache.MiB

// A BuildCache is a directory of binaries and overlay files. No process trims what it has returned until it is released.
type BuildCache struct {
	Dir string
	// Warnings may be nil.
	Warnings io.Writer

	disk *diskcache.Cache     // all folders that share the size limit
	held map[string]io.Closer // by path
	// builds counts the builds in progress, each of which holds the whole folder of overlay files.
	builds int
}

// Open opens the cache in dir, or in the user's cache directory if dir is empty.
func Open(dir string) (*BuildCache, error) {
	if dir == "" {
		disk, err := diskcache.Open()
		if err != nil {
			return nil, err
		}
		return openIn(filepath.Join(disk.Dir, diskcache.Builds), disk)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	disk, err := diskcache.OpenBuilds(dir)
	if err != nil {
		return nil, err
	}
	return openIn(dir, disk)
}

func openIn(dir string, disk *diskcache.Cache) (*BuildCache, error) {
	c := &BuildCache{Dir: dir, disk: disk, held: map[string]io.Closer{}}
	return c, c.makeFolders()
}

func (c *BuildCache) makeFolders() error {
	const writable = 2 // W_OK of access(2)
	for _, dir := range []string{filepath.Join(c.Dir, diskcache.Programs), c.Path("")} {
		err := os.MkdirAll(dir, 0o755)
		if err == nil {
			err = syscall.Access(dir, writable)
		}
		if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EROFS) {
			return fmt.Errorf("expected a cache in which to build, found that %s is not writable: set XDG_CACHE_HOME to a writable folder: %w", c.Dir, err)
		} else if err != nil {
			return diskcache.ExplainFull(err)
		}
	}
	return nil
}

// Path returns the path of a file beside the overlay files.
func (c *BuildCache) Path(name string) string {
	return filepath.Join(c.Dir, diskcache.BuildFiles, name)
}

// hold keeps a file from being trimmed until Release. It fails if the file is not in the cache.
func (c *BuildCache) hold(path string) error {
	held, err := diskcache.Hold(path)
	if err != nil {
		return err
	}
	if earlier := c.held[path]; earlier != nil {
		earlier.Close()
	}
	c.held[path] = held
	return nil
}

// holdBuildFiles keeps all overlay files from being trimmed until the result is closed.
func (c *BuildCache) holdBuildFiles() (io.Closer, error) {
	if err := c.makeFolders(); err != nil { // the user may have deleted them
		return nil, err
	}
	return diskcache.Hold(c.Path(""))
}

// Release allows trimming the files that the cache has returned.
func (c *BuildCache) Release() {
	for _, held := range c.held {
		held.Close()
	}
	clear(c.held)
}

// BeginBuild keeps all overlay files from being trimmed until end is called.
func (c *BuildCache) BeginBuild() (end func(), _ error) {
	files, err := c.holdBuildFiles()
	if err != nil {
		return nil, err
	}
	c.builds++
	return func() {
		c.builds--
		files.Close()
	}, nil
}

// Binary returns the binary for a key, and calls create if it is not cached. If several processes need the same binary,
// only one creates it.
func (c *BuildCache) Binary(key string, create func(path string) error) (path string, made bool, err error) {
	path = filepath.Join(c.Dir, diskcache.Programs, key)
	err = c.hold(path)
	if err == nil {
		return path, false, nil
	}
	c.disk.MakeRoom(roomForBuild)
	made, err = c.createOnce(path, create)
	if err != nil {
		return "", false, diskcache.ExplainFull(err)
	}
	_, err = c.disk.Trim(c.disk.Limit)
	if err != nil && c.Warnings != nil {
		fmt.Fprintf(c.Warnings, "warning: the cache was not trimmed to %v: %v\n", c.disk.Limit, err)
	}
	return path, made, nil
}

// createOnce creates and holds a binary. made is false if another process was first.
func (c *BuildCache) createOnce(path string, create func(path string) error) (made bool, _ error) {
	end, err := c.BeginBuild()
	if err != nil {
		return false, err
	}
	defer end()
	lock, err := filelock.Open(c.Path(filepath.Base(path)+".lock"), os.O_CREATE|os.O_RDWR, 0o644, filelock.Exclusive)
	if err != nil {
		return false, err
	}
	defer lock.Close()
	err = c.hold(path)
	if err == nil {
		return false, nil
	}
	fresh := c.Path(filepath.Base(path) + ".new")
	defer os.Remove(fresh)
	if err := create(fresh); err != nil {
		return false, err
	}
	if err := c.hold(fresh); err != nil { // the hold follows the file to its new name
		return false, err
	}
	return true, os.Rename(fresh, path)
}

// File stores content and returns its path. The path depends only on name and content, so that Go's
// build cache recognizes the file. A file that a build stores is held only until that build ends.
func (c *BuildCache) File(name string, content []byte) (string, error) {
	sum := sha256.Sum256(content)
	path := c.Path(hex.EncodeToString(sum[:16]) + "-" + name)
	if c.builds > 0 {
		return path, WriteFile(path, content)
	}
	files, err := c.holdBuildFiles()
	if err != nil {
		return "", err
	}
	defer files.Close()
	if err := WriteFile(path, content); err != nil {
		return "", diskcache.ExplainFull(err)
	}
	return path, c.hold(path)
}

// The go command finds a package through its index, which knows a file by its modification time.
const (
	// minAge is how old a file appears at least. The index skips a folder in which a file has just changed, and Go 1.25 then
	// misses a package that exists only in the overlay.
	minAge = time.Minute
	// useInterval is how often the modification time records a use, because each change makes go index the package again.
	useInterval = time.Hour
)

// WriteFile writes a file of the cache atomically. If the file has the content already, WriteFile only records the use.
func WriteFile(path string, content []byte) error {
	stamp := time.Now().Add(-minAge)
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, content) {
		if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()) < useInterval {
			return nil
		}
		return os.Chtimes(path, stamp, stamp)
	}
	f, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	err = errors.Join(err, f.Close())
	if err == nil {
		err = os.Chtimes(f.Name(), stamp, stamp)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path)
}
