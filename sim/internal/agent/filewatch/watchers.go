package filewatch

import (
	"sync/atomic"
	"testing/synctest"
	_ "unsafe" // for go:linkname
)

// Package build replaces fsnotify with sim/internal/build/libraries/fsnotify, which shares the next two variables.

//go:linkname watcherScans vmreplay/watchers.scans
var watcherScans []func() bool

//go:linkname watcherHostPath vmreplay/watchers.hostPath
var watcherHostPath atomic.Pointer[func(string) string]

// FileChanges counts the calls of package os that may have changed a file.
//
//go:linkname FileChanges os.vmreplayChanges
var FileChanges atomic.Uint64

// scannedChanges is the value of FileChanges at the last scan.
var scannedChanges atomic.Uint64

//go:linkname idleHook runtime.vmreplayIdle
var idleHook func() bool

//go:linkname watchPathHook syscall.vmreplayWatched
var watchPathHook func(name string) string

//go:linkname readHook internal/poll.vmreplayReads
var readHook func(fd int)

// These serve a program that uses inotify without fsnotify. waitForInotify blocks a read of an inotify file
// descriptor. wakeInotify unblocks the reads that have events, and reports whether there were any.
var (
	waitForInotify func(fd int)
	wakeInotify    = func() bool { return false }
)

// Install makes file watchers get their events when all goroutines are blocked, before virtual time advances.
// hostPath maps a path of the program to the host's.
func Install(hostPath func(string) string) {
	watcherHostPath.Store(&hostPath)
	watchPathHook, readHook, idleHook = hostPath, waitForInotify, wakeWatchers
}

// wakeWatchers wakes the file watchers that have new events, and reports whether there are any.
func wakeWatchers() bool {
	woken := wakeInotify()
	if changes := FileChanges.Load(); watcherHostPath.Load() != nil && scannedChanges.Swap(changes) != changes {
		for _, scan := range watcherScans {
			woken = scan() || woken
		}
	}
	return woken
}

// WaitQuiescent returns when all other goroutines are blocked and no file watcher has pending
// events.
func WaitQuiescent() {
	for synctest.Wait(); wakeWatchers(); synctest.Wait() {
	}
}
