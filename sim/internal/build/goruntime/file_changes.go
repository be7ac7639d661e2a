package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var fileChanges = &patch.Patch{
	Name:      "file-changes",
	Purpose:   "delivers the events of file watchers before virtual time advances",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Func("runtime/synctest.go", "synctestRun").Statement("gopark(synctestidle_c").After(`
			for outer == nil && vmreplayIdle != nil && vmreplayIdle() {
				gopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
			}`),
		// File watchers look for changes only after a write.
		patch.Func("os/file_posix.go", "File.write").Prepend(`f.countChange()`),
		patch.Func("os/file_posix.go", "File.pwrite").Prepend(`f.countChange()`),
		patch.Func("os/file_posix.go", "File.chmod").Prepend(`f.countChange()`),
		patch.Func("os/file_posix.go", "File.Truncate").Prepend(`f.countChange()`),
		patch.Func("os/file.go", "File.ReadFrom").Prepend(`f.countChange()`),
		// These two edits serve programs that use inotify directly.
		patch.Func("syscall/syscall_linux.go", "Syscall").Prepend(`
			if trap == SYS_INOTIFY_ADD_WATCH && vmreplayWatched != nil {
				a2 = hostWatchPath(a2)
			}`),
		patch.Func("internal/poll/fd_unix.go", "FD.Read").Prepend(`
			if vmreplayReads != nil && fd.isFile && fd.pd.pollable() {
				vmreplayReads(fd.Sysfd)
			}`),
	},
	Adds: added(
		"runtime/vmreplay_idle.go",
		"syscall/vmreplay_linux.go",
	),
}
