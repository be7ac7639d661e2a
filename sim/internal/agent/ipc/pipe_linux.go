package ipc

import (
	"syscall"
	"time"
	"unsafe"
)

// pollTimeout is longer than most round trips between parent and child, but short enough that
// blocking the thread does no harm.
const pollTimeout = 8 * time.Millisecond

// A pollRequest is the struct pollfd of ppoll(2).
type pollRequest struct {
	fd             int32
	events, result int16
}

// readable is POLLIN.
const readable = 1

// AwaitReadable blocks until a descriptor is readable. The descriptor of a process is readable when that process has exited.
func AwaitReadable(fd uintptr) {
	poll := pollRequest{fd: int32(fd), events: readable}
	for errno := syscall.EINTR; errno == syscall.EINTR; {
		_, _, errno = syscall.Syscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&poll)), 1, 0, 0, 0, 0)
	}
}

func init() {
	readSoon = func(fd uintptr, b []byte) int {
		poll := pollRequest{fd: int32(fd), events: readable}
		timeout := syscall.NsecToTimespec(int64(pollTimeout))
		ready, _, _ := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&poll)), 1, uintptr(unsafe.Pointer(&timeout)), 0, 0, 0)
		if ready != 1 || poll.result != readable {
			return 0
		}
		return transfer(syscall.SYS_READ, fd, b)
	}
	writeNow = func(fd uintptr, b []byte) int { return transfer(syscall.SYS_WRITE, fd, b) }
}

func transfer(call, fd uintptr, b []byte) int {
	if len(b) == 0 {
		return 0
	}
	n, _, errno := syscall.RawSyscall(call, fd, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
	if errno != 0 {
		return 0
	}
	return int(n)
}
