package fsnotify

import (
	"crypto/sha256"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// This file uses package syscall, because package os would map each path again and record it as a read of the program.

// maxCompared is the number of bytes of a file that a snapshot covers. Beyond those, only the size counts.
const maxCompared = 1 << 20

// A file is the snapshot of one file. It has no times, because those come from the real clock.
type file struct {
	name, path string
	id         identity
	mode       fs.FileMode // the bits of stat(2)
	size       int64
	content    [sha256.Size]byte
	// descriptor keeps the file open, or is -1. Otherwise a new file might get the same inode in some runs.
	descriptor int
}

// An identity tells a changed file from a replaced one. It is the inode of an open file, and the target of a link.
type identity struct {
	inode  uint64
	target string
}

func snapshot(name, path string, stat func(string, *syscall.Stat_t) error) (*file, error) {
	var info syscall.Stat_t
	if err := stat(path, &info); err != nil {
		return nil, err
	}
	f := &file{name: name, path: path, mode: fs.FileMode(info.Mode), descriptor: -1}
	if !f.is(syscall.S_IFREG) && !f.is(syscall.S_IFDIR) { // to open a pipe or a device has effects
		f.id.target = linkTarget(path)
		return f, nil
	}
	f.id.inode = info.Ino
	if descriptor, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0); err == nil {
		f.descriptor = descriptor
	}
	if f.is(syscall.S_IFREG) && info.Size > 0 {
		text := make([]byte, min(info.Size, maxCompared))
		_, _ = syscall.Read(f.descriptor, text) // a file that cannot be read is compared by its size
		f.size, f.content = info.Size, sha256.Sum256(text)
	}
	return f, nil
}

// snapshotEntries returns the entries of a folder, sorted by name. Any other file has none.
func snapshotEntries(name, path string) (entries []*file) {
	for _, entry := range namesIn(path) {
		if f, err := snapshot(name+"/"+entry, path+"/"+entry, syscall.Lstat); err == nil {
			entries = append(entries, f)
		}
	}
	return entries
}

// named returns one of some sorted entries, or nil.
func named(entries []*file, name string) *file {
	if i, found := slices.BinarySearchFunc(entries, name, func(f *file, name string) int { return strings.Compare(f.name, name) }); found {
		return entries[i]
	}
	return nil
}

func (f *file) is(kind fs.FileMode) bool { return f.mode&syscall.S_IFMT == kind }

func (f *file) release() {
	if f.descriptor >= 0 {
		syscall.Close(f.descriptor)
	}
}

// hasMoved reports whether a file that has left its path still exists.
func (f *file) hasMoved() bool {
	var info syscall.Stat_t
	if !f.is(syscall.S_IFDIR) {
		return syscall.Fstat(f.descriptor, &info) == nil && info.Nlink > 0
	}
	parent := filepath.Dir(f.path) // some file systems count links to a removed folder, so look for its new name
	return slices.ContainsFunc(namesIn(parent), func(name string) bool {
		return syscall.Lstat(parent+"/"+name, &info) == nil && info.Ino == f.id.inode
	})
}

// linkTarget returns "" for a file that is no symbolic link.
func linkTarget(path string) string {
	var target [4096]byte
	n, _ := syscall.Readlink(path, target[:])
	return string(target[:max(n, 0)])
}

// namesIn returns the sorted names in a folder, as far as it can be read.
func namesIn(path string) (names []string) {
	descriptor, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_DIRECTORY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(descriptor)
	for buffer := make([]byte, 8192); ; {
		n, _ := syscall.ReadDirent(descriptor, buffer)
		if n <= 0 {
			slices.Sort(names)
			return names
		}
		_, _, names = syscall.ParseDirent(buffer[:n], -1, names)
	}
}
