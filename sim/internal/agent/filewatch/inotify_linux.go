package filewatch

import (
	"slices"
	"strconv"
	"sync"
	"syscall"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
)

// inotifyWaiters holds the goroutines that read from inotify, for example to reload certificates.
// File events arrive in real time, so each read is deferred until all goroutines are blocked and
// events are pending.
type inotifyWaiters struct {
	mu      sync.Mutex
	files   []pollfd
	waiting []chan struct{} // one channel for each file
}

// A pollfd is the struct pollfd of poll(2).
type pollfd struct {
	fd              int32
	events, revents int16
}

func init() { // only Linux has inotify
	var w inotifyWaiters
	wakeInotify = w.wake
	waitForInotify = w.wait
}

func (w *inotifyWaiters) wait(fd int) {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	name := make([]byte, len("anon_inode:inotify"))
	if _, err := syscall.Readlink("/proc/self/fd/"+strconv.Itoa(fd), name); err != nil || string(name) != "anon_inode:inotify" {
		return
	}
	const readable = 1
	ready := make(chan struct{})
	w.mu.Lock()
	w.files, w.waiting = append(w.files, pollfd{fd: int32(fd), events: readable}), append(w.waiting, ready)
	w.mu.Unlock()
	<-ready
}

// wake unblocks the goroutines whose file has events or is closed.
func (w *inotifyWaiters) wake() (woken bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.files) == 0 {
		return false
	}
	var now syscall.Timespec
	ready, _, errno := syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&w.files[0])), uintptr(len(w.files)), uintptr(unsafe.Pointer(&now)), 0, 0, 0)
	if errno != 0 || ready == 0 {
		return false
	}
	for i := len(w.files) - 1; i >= 0; i-- {
		if w.files[i].revents != 0 {
			close(w.waiting[i])
			w.files, w.waiting = slices.Delete(w.files, i, i+1), slices.Delete(w.waiting, i, i+1)
		}
	}
	return true
}
