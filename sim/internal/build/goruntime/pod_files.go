package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var podFiles = &patch.Patch{
	Name:      "pod-files",
	Purpose:   "shows the program the files of its pod, and keeps its writes from the user's files",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("os/file.go", "OpenFile").Prepend(`name = podOpenPath(name, flag)`),
		patch.Func("os/file.go", "openDir").Prepend(`name = podPath(podRead, name)`),
		patch.Func("os/file.go", "Mkdir").Prepend(`name = podPath(podWriteEntry, name)`),
		patch.Func("os/file.go", "Rename").Prepend(`
			oldpath = podPath(podWriteEntry, oldpath)
			newpath = podPath(podWriteEntry, newpath)`),
		patch.Func("os/file.go", "Readlink").Prepend(`name = podPath(podReadEntry, name)`),
		patch.Func("os/path.go", "RemoveAll").Prepend(`path = podPath(podWriteEntry, path)`),
		patch.Func("os/file_unix.go", "Remove").Prepend(`name = podPath(podWriteEntry, name)`),
		patch.Func("os/file_unix.go", "Truncate").Prepend(`name = podPath(podWrite, name)`),
		patch.Func("os/file_unix.go", "Link").Prepend(`
			oldname = podPath(podWriteEntry, oldname)
			newname = podPath(podWriteEntry, newname)`),
		patch.Func("os/file_unix.go", "Symlink").Prepend(`newname = podPath(podWriteEntry, newname)`),
		patch.Func("os/file_posix.go", "chmod").Prepend(`name = podPath(podWrite, name)`),
		patch.Func("os/file_posix.go", "Chown").Prepend(`name = podPath(podWrite, name)`),
		patch.Func("os/file_posix.go", "Lchown").Prepend(`name = podPath(podWriteEntry, name)`),
		patch.Func("os/file_posix.go", "Chtimes").Prepend(`name = podPath(podWrite, name)`),
		patch.Func("os/stat.go", "Stat").Prepend(`name = podPath(podRead, name)`),
		patch.Func("os/stat.go", "Lstat").Prepend(`name = podPath(podReadEntry, name)`),
		patch.Func("os/file.go", "Chdir").Prepend(`dir = podPath(podRead, dir)`),
		// A file that is open only for reading is the host's, but its mode and owner can be changed.
		patch.Func("os/file_posix.go", "File.chmod").Prepend(`
			if own := f.podCopy(); own != "" {
				return Chmod(own, mode)
			}`),
		patch.Func("os/file_posix.go", "File.Chown").Prepend(`
			if own := f.podCopy(); own != "" {
				return Chown(own, uid, gid)
			}`),
		// A Root works on a file descriptor. In a pod, its methods call the functions that take a path.
		patch.Func("os/root.go", "OpenRoot").Prepend(`
			if vmreplayPath != nil {
				return podOpenRoot(name)
			}`),
		inRoot("OpenRoot", `podGet(r, name, podRead, OpenRoot)`),
		inRoot("OpenFile", `podGet(r, name, podRead, func(p string) (*File, error) { return OpenFile(p, flag, perm) })`),
		inRoot("Stat", `podGet(r, name, podRead, Stat)`),
		inRoot("Lstat", `podGet(r, name, podReadEntry, Lstat)`),
		inRoot("Readlink", `podGet(r, name, podReadEntry, Readlink)`),
		inRoot("Chmod", `r.podDo(name, podWrite, func(p string) error { return Chmod(p, mode) })`),
		inRoot("Chown", `r.podDo(name, podWrite, func(p string) error { return Chown(p, uid, gid) })`),
		inRoot("Lchown", `r.podDo(name, podWriteEntry, func(p string) error { return Lchown(p, uid, gid) })`),
		inRoot("Chtimes", `r.podDo(name, podWrite, func(p string) error { return Chtimes(p, atime, mtime) })`),
		inRoot("Mkdir", `r.podDo(name, podWriteEntry, func(p string) error { return Mkdir(p, perm) })`),
		inRoot("MkdirAll", `r.podDo(name, podWrite, func(p string) error { return MkdirAll(p, perm) })`),
		inRoot("Remove", `r.podDo(name, podWriteEntry, Remove)`),
		inRoot("RemoveAll", `r.podDo(name, podWriteEntry, RemoveAll)`),
		inRoot("Rename", `r.podDoBoth(oldname, newname, Rename)`),
		inRoot("Link", `r.podDoBoth(oldname, newname, Link)`),
		inRoot("Symlink", `r.podDo(newname, podWriteEntry, func(p string) error { return Symlink(oldname, p) })`),
	},
	Adds: added(
		"os/vmreplay_pod.go",
		"os/vmreplay_root.go",
	),
}

// inRoot makes a method of os.Root return the result of a call in a pod.
func inRoot(method, call string) patch.SourceEdit {
	return patch.Func("os/root.go", "Root."+method).Prepend("if vmreplayPath != nil { return " + call + " }")
}
