package view

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
)

// Each folder of a view is an overlay of up to five layers. From the top:
//
//   - the copies, which receive the writes;
//   - the stubs: mount points, single files, and folders whose owner a user namespace does not know, which the kernel would
//     refuse to copy;
//   - the masks, which hide files;
//   - the folders of the image;
//   - the host's folder.
//
// The first three have each file at its path in the view. This file fills the stubs and the masks.

// maxCopiedFile is the largest single file that a view lets a process write. A larger one is mounted read-only.
const maxCopiedFile = 1 << 20

// addLayers fills the stubs and masks that are known before the first mount, and plans the overlays.
func (b *viewBuilder) addLayers() error {
	for _, name := range b.Hidden {
		b.mask(name)
		if folder, err := filepath.EvalSymlinks(filepath.Dir(name)); err == nil {
			b.mask(filepath.Join(folder, filepath.Base(name)))
		}
	}
	for _, p := range b.Image {
		b.add(p.Path, p.Source)
	}
	for _, point := range b.mountPoints {
		if !isKernelPath(point) && !b.isHidden(point) {
			b.add(point, point)
		}
	}
	for _, p := range b.Shared {
		if hostfile.IsFolder(p.Source) {
			b.mirror(b.stubs, p.Path)
		} else if hostfile.Exists(p.Source) {
			b.stubFile(p.Path, nil, 0o600)
		}
	}
	workingDir, _ := syscall.Getwd() // after a failure, there is no such folder
	for _, folder := range []string{workingDir, os.Getenv("HOME"), os.TempDir(), "/tmp", "/var/tmp"} {
		if folder, err := filepath.EvalSymlinks(folder); err == nil && filepath.IsAbs(folder) && !b.isHidden(folder) {
			b.mirror(b.stubs, folder)
		}
	}
	for _, layer := range []string{b.upper, b.stubs, b.masks} {
		b.addLinkedFolders(layer, "/")
	}
	for _, name := range []string{"/dev", "/proc", "/sys"} {
		if err := hostfile.MakeFolder(b.stubs + name); err != nil {
			return err
		}
	}
	return nil
}

// isKernelPath reports whether the view has its own version of a path, and not an overlay.
func isKernelPath(name string) bool {
	if hostfile.IsBelow(name, "/dev") {
		return !hostfile.IsBelow(name, "/dev/shm")
	}
	return hostfile.IsBelow(name, "/proc") || hostfile.IsBelow(name, "/sys")
}

func (b *viewBuilder) isHidden(name string) bool { return hostfile.IsBelowAny(name, b.Hidden) }

// mask hides a file with what overlayfs calls a whiteout. That fails only below another one.
func (b *viewBuilder) mask(name string) {
	b.mirror(b.masks, filepath.Dir(name))
	hostfile.RemoveTree(b.masks + name)
	_ = syscall.Mknod(b.masks+name, syscall.S_IFCHR, 0)
}

// add plans to show a folder or a regular file of the host at a path. It leaves out any other file, such as a socket.
func (b *viewBuilder) add(path, source string) {
	info, err := os.Stat(source)
	switch {
	case err != nil: // the process could not reach the file either
	case info.IsDir():
		b.mirror(b.stubs, path)
		if i, isPlanned := slices.BinarySearch(b.pending, path); !isPlanned {
			b.pending = slices.Insert(b.pending, i, path)
		}
	case info.Mode().IsRegular() && !hostfile.Exists(b.stubs+path) && !hostfile.Exists(b.upper+path):
		b.addFile(path, source, info)
	}
}

func (b *viewBuilder) addFile(path, source string, info os.FileInfo) {
	if info.Size() <= maxCopiedFile && syscall.Access(source, hostfile.MayWrite) == nil {
		if content, err := os.ReadFile(source); err == nil {
			b.stubFile(path, content, info.Mode())
			_ = os.Chtimes(b.stubs+path, info.ModTime(), info.ModTime()) // on failure, the file is new
			return
		}
	}
	b.stubFile(path, nil, info.Mode())
	b.readOnlyFiles = append(b.readOnlyFiles, Placement{path, source})
}

// stubFile creates a file among the stubs. After a failure, the view lacks the file.
func (b *viewBuilder) stubFile(path string, content []byte, mode os.FileMode) {
	b.mirror(b.stubs, filepath.Dir(path))
	_ = os.WriteFile(b.stubs+path, content, mode)
}

// mirror creates a folder and its parents in a layer, each with the permissions that the user has on the host. A failure
// shows when the folder is used.
func (b *viewBuilder) mirror(layer, folder string) {
	if folder != "/" {
		b.mirror(layer, filepath.Dir(folder))
	}
	own := filepath.Join(layer, folder)
	var info syscall.Stat_t
	if syscall.Mkdir(own, 0o755) != nil || syscall.Stat(folder, &info) != nil {
		return
	}
	mode := info.Mode&0o7777 | 0o700
	if b.Copies == "" && syscall.Access(folder, hostfile.MayWrite) != nil { // an operator may write anywhere
		mode &^= 0o200
	}
	_ = syscall.Chown(own, int(info.Uid), int(info.Gid)) // in a user namespace, the folder stays the user's
	_ = syscall.Chmod(own, mode)
}

// addLinkedFolders plans an overlay for each folder of a layer that is a symbolic link on the host. Otherwise an operator's
// file /lib/plugin would hide all of /usr/lib.
func (b *viewBuilder) addLinkedFolders(layer, folder string) {
	entries, _ := os.ReadDir(filepath.Join(layer, folder)) // an unreadable folder has no entries that matter
	for _, entry := range entries {
		name := filepath.Join(folder, entry.Name())
		if !entry.IsDir() || !hostfile.IsFolder(name) || isKernelPath(name) || b.isHidden(name) {
			continue
		}
		if _, err := os.Readlink(name); err == nil {
			b.add(name, name)
		}
		b.addLinkedFolders(layer, name)
	}
}

// addEntries plans to show a folder of the host entry by entry.
func (b *viewBuilder) addEntries(folder string) {
	for _, name := range hostfile.NamesIn(folder) {
		name = filepath.Join(folder, name)
		if isKernelPath(name) || b.isHidden(name) {
			continue
		}
		if target, err := os.Readlink(name); err == nil {
			_ = os.Symlink(target, b.stubs+name) // fails where addLinkedFolders has put a folder
		} else if !slices.Contains(b.automounts, name) {
			b.add(name, name)
		}
	}
}

// hasMountBelow reports whether the host has another file system within a folder.
func (b *viewBuilder) hasMountBelow(folder string) bool {
	folder, err := filepath.EvalSymlinks(folder)
	if err != nil {
		return false
	}
	prefix := strings.TrimSuffix(folder, "/") + "/"
	return slices.ContainsFunc(slices.Concat(b.mountPoints, b.automounts), func(point string) bool {
		return point != folder && strings.HasPrefix(point, prefix)
	})
}

// parseMounts returns the mount points in a text with the format of proc_pid_mountinfo(5). Those of autofs are apart,
// because a look into one would mount it.
func parseMounts(text string) (points, automounts []string) {
	for line := range strings.Lines(text) {
		fields := strings.Fields(line)
		if len(fields) < 5 {
			continue
		}
		if point := unescapeOctal(fields[4]); strings.Contains(line, " - autofs ") {
			automounts = append(automounts, point)
		} else {
			points = append(points, point)
		}
	}
	return points, automounts
}

// unescapeOctal undoes the kernel's escapes, such as \040 for a space.
func unescapeOctal(text string) string {
	parts := strings.Split(text, `\`)
	for i, part := range parts[1:] {
		code, _ := strconv.ParseUint(part[:3], 8, 8) // the kernel has formatted it
		parts[i+1] = string([]byte{byte(code)}) + part[3:]
	}
	return strings.Join(parts, "")
}
