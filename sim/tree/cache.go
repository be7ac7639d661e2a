package tree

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
)

// roomForBuild is the free disk space that the cache tries to leave for a build.
const roomForBuild = 512 * diskcache.MiB

// A cache is a directory of binaries and overlay files. No process trims what it has returned until it is released.
type cache struct {
	dir      string
	disk     *diskcache.Cache // all folders that share the size limit
	progress io.Writer        // receives messages about slow builds; may be nil
	// announceAfter is how long a build may take before it is announced.
	announceAfter time.Duration

	held map[string]io.Closer // by path
	// building is set during a build, which holds the whole folder of overlay files.
	building bool
}

// openCache opens the cache in dir, or in the user's cache directory if dir is empty.
func openCache(dir string) (c *cache, err error) {
	c = &cache{announceAfter: 2 * time.Second, held: map[string]io.Closer{}}
	if dir == "" {
		if c.disk, err = diskcache.Open(); err != nil {
			return nil, err
		}
		c.dir = filepath.Join(c.disk.Dir, diskcache.Builds)
		return c, c.makeFolders()
	}
	if c.dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	if c.disk, err = diskcache.OpenBuilds(c.dir); err != nil {
		return nil, err
	}
	return c, c.makeFolders()
}

func (c *cache) makeFolders() error {
	const writable = 2 // W_OK of access(2)
	for _, dir := range []string{filepath.Join(c.dir, diskcache.Programs), c.buildFile("")} {
		err := os.MkdirAll(dir, 0o755)
		if err == nil {
			err = syscall.Access(dir, writable)
		}
		if errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EROFS) {
			return fmt.Errorf("expected a cache in which to build, found that %s is not writable: set XDG_CACHE_HOME to a writable folder: %w", c.dir, err)
		} else if err != nil {
			return diskcache.ExplainFull(err)
		}
	}
	return nil
}

func (c *cache) buildFile(name string) string {
	return filepath.Join(c.dir, diskcache.BuildFiles, name)
}

// hold keeps a file from being trimmed until release. It fails if the file is not in the cache.
func (c *cache) hold(path string) error {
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
func (c *cache) holdBuildFiles() (io.Closer, error) {
	if err := c.makeFolders(); err != nil { // the user may have deleted them
		return nil, err
	}
	return diskcache.Hold(c.buildFile(""))
}

// release allows trimming the files that the cache has returned.
func (c *cache) release() {
	for _, held := range c.held {
		held.Close()
	}
	clear(c.held)
}

// binary returns the binary for a key, and calls create if it is not cached. If several processes
// need the same binary, only one creates it. what and which describe it in progress messages.
func (c *cache) binary(key, what, which string, create func(path string) error) (path string, made bool, err error) {
	path = filepath.Join(c.dir, diskcache.Programs, key)
	if c.hold(path) == nil {
		return path, false, nil
	}
	c.disk.MakeRoom(roomForBuild)
	built := c.announceBuild(what, which)
	made, err = c.createOnce(path, create)
	if built(made); err != nil {
		return "", false, diskcache.ExplainFull(err)
	}
	if _, err := c.disk.Trim(c.disk.Limit); err != nil && c.progress != nil {
		fmt.Fprintf(c.progress, "warning: the cache was not trimmed to %v: %v\n", c.disk.Limit, err)
	}
	return path, made, nil
}

// createOnce creates and holds a binary. made is false if another process was first.
func (c *cache) createOnce(path string, create func(path string) error) (made bool, _ error) {
	files, err := c.holdBuildFiles()
	if err != nil {
		return false, err
	}
	defer files.Close()
	unlock, err := c.lock(filepath.Base(path))
	if err != nil {
		return false, err
	}
	defer unlock()
	if c.hold(path) == nil {
		return false, nil
	}
	c.building = true
	defer func() { c.building = false }()
	fresh := c.buildFile(filepath.Base(path) + ".new")
	defer os.Remove(fresh)
	if err := create(fresh); err != nil {
		return false, err
	}
	if err := c.hold(fresh); err != nil { // the hold follows the file to its new name
		return false, err
	}
	return true, os.Rename(fresh, path)
}

// lock takes a named lock that is shared between processes. The caller holds the build files.
func (c *cache) lock(what string) (unlock func(), err error) {
	f, err := os.OpenFile(c.buildFile(what+".lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		f.Close()
		return nil, fmt.Errorf("lock %s: %w", f.Name(), err)
	}
	return func() { f.Close() }, nil
}

// file stores content and returns its path. The path depends only on name and content, so that Go's
// build cache recognizes the file. A file that a build stores is held only until that build ends.
func (c *cache) file(name string, content []byte) (string, error) {
	sum := sha256.Sum256(content)
	path := c.buildFile(hex.EncodeToString(sum[:16]) + "-" + name)
	if c.building {
		return path, store(path, content)
	}
	files, err := c.holdBuildFiles()
	if err != nil {
		return "", err
	}
	defer files.Close()
	if err := store(path, content); err != nil {
		return "", diskcache.ExplainFull(err)
	}
	return path, c.hold(path)
}

// store writes a file atomically. If it has the content already, store only records the use.
func store(path string, content []byte) error {
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, content) {
		now := time.Now()
		return os.Chtimes(path, now, now)
	}
	f, err := os.CreateTemp(filepath.Dir(path), "new-")
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), path)
}
