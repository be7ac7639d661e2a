package ipc

import (
	"os"
	"syscall"
)

// A fastPipe is a pipe whose next frame usually arrives at once, because parent and child
// alternate. Its system calls bypass the Go scheduler, which would wake threads to look for other
// work when there is none. That halves the thread switches per round trip.
type fastPipe struct {
	*os.File
	raw syscall.RawConn
}

// pollAttempts is how often Read polls before it falls back to a normal read. One poll is not
// enough: a signal ends it early, and the parent may be serving other children. After each wait
// that the Go scheduler sees, its monitor thread wakes fifty times.
const pollAttempts = 2

func newFastPipe(f *os.File) *fastPipe {
	raw, _ := f.SyscallConn() // on error, the pipe works as an ordinary file
	return &fastPipe{f, raw}
}

func (p *fastPipe) Read(b []byte) (n int, err error) {
	for i := 0; i < pollAttempts && n == 0 && p.raw != nil && readSoon != nil; i++ {
		_ = p.raw.Control(func(fd uintptr) { n = readSoon(fd, b) }) // the ordinary Read below reports any error
	}
	if n > 0 {
		return n, nil
	}
	return p.File.Read(b)
}

func (p *fastPipe) Write(b []byte) (n int, err error) {
	if p.raw != nil && writeNow != nil && len(b) < pipeSize {
		_ = p.raw.Control(func(fd uintptr) { n = writeNow(fd, b) }) // the ordinary Write below reports any error
	}
	if n == len(b) {
		return n, nil
	}
	more, err := p.File.Write(b[n:])
	return n + more, err
}

// pipeSize is the capacity of a pipe's buffer.
const pipeSize = 64 << 10

// readSoon waits briefly for data and reads it. writeNow writes as much as fits. Both return 0 if
// they transfer nothing, and are nil on systems without the necessary calls.
var readSoon, writeNow func(fd uintptr, b []byte) int

// WireOverPipes returns the wire between a parent and its child.
func WireOverPipes(from, to *os.File) *Wire { return NewWire(newFastPipe(from), newFastPipe(to)) }
