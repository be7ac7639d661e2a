package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

// fileTimes follows podFiles, so its hooks get the paths that the kernel gets.
var fileTimes = &patch.Patch{
	Name:      "file-times",
	Purpose:   "tells a suite which files it changes, gives those files the times of its clock, and lets it share TMPDIR without changing its runs",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("os/file.go", "OpenFile").Prepend(`defer opening(name, flag)()`),
		patch.Func("os/file.go", "Mkdir").Prepend(`defer changing(changeCreate, name)()`),
		patch.Func("os/file.go", "Rename").Prepend(`
			defer changing(changeRemove, oldpath)()
			defer changing(changeEntry, newpath)()`),
		patch.Func("os/path.go", "RemoveAll").Prepend(`defer changing(changeRemove, path)()`),
		patch.Func("os/file_unix.go", "Remove").Prepend(`defer changing(changeEntry, name)()`),
		patch.Func("os/file_unix.go", "Truncate").Prepend(`defer changing(changeTruncate, name)()`),
		patch.Func("os/file_unix.go", "Link").Prepend(`defer changing(changeEntry, newname)()`),
		patch.Func("os/file_unix.go", "Symlink").Prepend(`defer changing(changeCreate, newname)()`),
		patch.Func("os/file_posix.go", "Chtimes").Prepend(`defer changing(changeTimes, name)()`),

		patch.Func("os/root.go", "Root.OpenFile").Prepend(`defer opening(joinPath(r.Name(), name), flag)()`),
		changesInRoot("Mkdir", "changeCreate", "name"),
		changesInRoot("MkdirAll", "changeCreate", "name"),
		changesInRoot("Rename", "changeRemove", "oldname"),
		changesInRoot("Rename", "changeEntry", "newname"),
		changesInRoot("RemoveAll", "changeRemove", "name"),
		changesInRoot("Remove", "changeEntry", "name"),
		changesInRoot("Link", "changeEntry", "newname"),
		changesInRoot("Symlink", "changeCreate", "newname"),
		changesInRoot("Chtimes", "changeTimes", "name"),

		patch.Func("os/file_posix.go", "File.write").Prepend(`defer f.written()`),
		patch.Func("os/file_posix.go", "File.pwrite").Prepend(`defer f.written()`),
		patch.Func("os/file_posix.go", "File.Truncate").Prepend(`defer f.written()`),
		patch.Func("os/file.go", "File.ReadFrom").Prepend(`defer f.written()`),

		patch.Func("os/tempfile.go", "MkdirTemp").Prepend(`dir = tempParent(dir)`),
		patch.Func("os/tempfile.go", "MkdirTemp").Replace(`nextRandom()`, `tempDigits(try)`),
		patch.Func("os/tempfile.go", "CreateTemp").Replace(`nextRandom()`, `tempDigits(try)`),

		patch.Func("os/stat_linux.go", "fillFileStatFromSys").Prepend(`defer fs.convertTime()`),
		patch.Func("os/stat_darwin.go", "fillFileStatFromSys").Prepend(`defer fs.convertTime()`),
		patch.Func("os/types_unix.go", "fileStat.ModTime").Prepend(`fs.showTimes()`),
		patch.Func("os/types_unix.go", "fileStat.Sys").Prepend(`fs.showTimes()`),
	},
	Adds: added("os/vmreplay_times.go"),
}

// changesInRoot announces the change that a method of os.Root makes to the file in one of its parameters.
func changesInRoot(method, change, parameter string) patch.SourceEdit {
	return patch.Func("os/root.go", "Root."+method).Prepend("defer changing(" + change + ", joinPath(r.Name(), " + parameter + "))()")
}
