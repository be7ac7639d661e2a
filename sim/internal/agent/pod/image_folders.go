package pod

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// The entries of a folder can come from the mounts, the private copies, the image and the host. If
// no directory of the host has them all, the program opens a listing: a private directory of
// stand-ins, which have the name, type, size and mode of the entries but no content. Nobody reads a
// stand-in, because a path into a listing is mapped back to the container path.
//
// The functions of this file use package syscall, because package os would map their paths again.

// listings returns the directory that holds the listings, each at its container path.
func (m *mounts) listings() string { return filepath.Join(m.private, "listings") }

// layers returns the directories of the host that contribute entries to a folder outside the mounts.
func (m *mounts) layers(folder string) []string {
	all := []string{filepath.Join(m.copies(), folder)}
	if !m.isRemoved(folder) {
		all = append(all, m.inImage(folder)...)
		if folder != "/tmp" && !m.isHidden(folder) { // the host's temporary files are many, and differ between runs
			all = append(all, folder)
		}
	}
	if m.root != "" {
		all = append(all, m.mounted(folder))
	}
	return slices.DeleteFunc(all, func(layer string) bool { return !hostfile.IsFolder(layer) })
}

// listing returns a directory of the host that has the current entries of a folder.
func (m *mounts) listing(folder string) string {
	layers, names := m.layers(folder), slices.Clone(m.entries[folder])
	removed, hasMarks := m.removed.state()
	mayLackEntries := hasMarks || len(removed) > 0
	if len(layers) == 1 && len(names) == 0 && !mayLackEntries {
		return layers[0]
	}
	var counts []int
	for _, layer := range layers {
		found := hostfile.NamesIn(layer)
		names, counts = append(names, found...), append(counts, len(found))
	}
	slices.Sort(names)
	names = slices.Compact(names)
	total := len(names)
	if mayLackEntries {
		names = slices.DeleteFunc(names, func(name string) bool { return m.isGone(filepath.Join(folder, name)) })
	}
	if i := slices.Index(counts, total); i >= 0 && len(names) == total {
		return layers[i]
	}
	listing := filepath.Join(m.listings(), folder)
	hostfile.MakeFolders(listing)
	for _, name := range hostfile.NamesIn(listing) {
		if _, found := slices.BinarySearch(names, name); !found {
			hostfile.RemoveTree(filepath.Join(listing, name))
		}
	}
	for _, name := range names {
		if name = filepath.Join(folder, name); m.entries[name] != nil {
			hostfile.MakeFolders(filepath.Join(m.listings(), name))
		} else if target, ok := m.followLinks(name, true); ok {
			m.standIn(name, m.locate(useRead, target.name))
		}
	}
	return listing
}

// standIn updates the stand-in of a container path from the file at the host path there. It returns
// the path of the stand-in, or there if the file is missing. After any other failure, the program
// finds the entry missing.
func (m *mounts) standIn(name, there string) string {
	path := filepath.Join(m.listings(), name)
	var info, old syscall.Stat_t
	if syscall.Stat(there, &info) != nil {
		hostfile.RemoveTree(path)
		return there
	}
	if info.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		_ = syscall.Unlink(path) // a file may have become a folder
		hostfile.MakeFolders(path)
		return path
	}
	if syscall.Lstat(path, &old) == nil && old.Mode == info.Mode && old.Size == info.Size {
		return path
	}
	hostfile.RemoveTree(path)
	hostfile.MakeFolders(filepath.Dir(path))
	if fd, err := syscall.Open(path, syscall.O_CREAT|syscall.O_WRONLY|syscall.O_CLOEXEC, 0o600); err == nil {
		_, _ = syscall.Ftruncate(fd, info.Size), syscall.Fchmod(fd, uint32(os.FileMode(info.Mode).Perm()))
		syscall.Close(fd)
	}
	return path
}

// programDir returns the host path of a folder for a program on the host, or "" for the process's own
// directory. The result is never a listing, because the program would read the stand-ins.
func (m *mounts) programDir(name string) string {
	there := m.path(useRead, name)
	if at, _ := syscall.Getwd(); name == "" && hostfile.IsBelow(at, m.listings()) { // on failure, the program inherits the directory
		there = at
	}
	folder, isListing := strings.CutPrefix(there, m.listings())
	if !isListing {
		return there
	}
	folder = filepath.Join("/", folder)
	if layers := m.layers(folder); len(layers) > 0 {
		return layers[0]
	}
	return m.locate(useWrite, folder)
}
