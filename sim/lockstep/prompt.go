package lockstep

import (
	"os"
	"syscall"
)

// A prompt pipe is one whose next frame mostly comes at once: parent and child take turns. Its calls
// go behind the back of Go's scheduler, which would wake threads to look for other work, and there
// is none: so a turn takes half as many switches between threads.
type prompt struct {
	*os.File
	raw syscall.RawConn
}

// moments is how often it waits in that way: a signal ends a wait early, and other trees have their
// turns in between. After each wait that Go's scheduler learns of, its monitor wakes fifty times.
const moments = 2

func newPrompt(f *os.File) *prompt {
	raw, _ := f.SyscallConn() // without one it is as any other file
	return &prompt{f, raw}
}

func (p *prompt) Read(b []byte) (n int, err error) {
	for i := 0; i < moments && n == 0 && p.raw != nil && readSoon != nil; i++ {
		_ = p.raw.Control(func(fd uintptr) { n = readSoon(fd, b) }) // what is wrong with the pipe is wrong for Read, too
	}
	if n > 0 {
		return n, nil
	}
	return p.File.Read(b)
}

func (p *prompt) Write(b []byte) (n int, err error) {
	if p.raw != nil && writeNow != nil && len(b) < pipeSize {
		_ = p.raw.Control(func(fd uintptr) { n = writeNow(fd, b) }) // as above
	}
	if n == len(b) {
		return n, nil
	}
	more, err := p.File.Write(b[n:])
	return n + more, err
}

// pipeSize is what a pipe holds while nobody reads.
const pipeSize = 64 << 10

// readSoon waits a moment until there is something to read, and reads it; writeNow writes what
// there is room for. Both give 0 where that comes to nothing, and are nil where the system has no
// such calls.
var readSoon, writeNow func(fd uintptr, b []byte) int
