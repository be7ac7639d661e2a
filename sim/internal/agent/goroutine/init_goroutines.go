package goroutine

import (
	"bytes"
	"runtime"
	"time"
	_ "unsafe" // for go:linkname
)

// AdoptInitGoroutines makes a goroutine that an init function has started join the bubble when the bubble first
// talks to it.
//
//go:linkname AdoptInitGoroutines runtime.vmreplayAdopt
var AdoptInitGoroutines func()

// maxInitWaits bounds the waits for a goroutine that never blocks.
const maxInitWaits = 50

// AwaitInitGoroutines lets the goroutines of init functions run until they block. Call it before the bubble starts. A request
// to a worker that has not begun would stay in the channel's buffer and wake nobody, so virtual time would pass without an answer.
func AwaitInitGoroutines() {
	buffer := make([]byte, 256<<10)
	for i := range maxInitWaits {
		own, others, _ := bytes.Cut(buffer[:runtime.Stack(buffer, true)], []byte("\n"))
		switch {
		case bytes.Contains(own, []byte("synctest")), !bytes.Contains(others, []byte(" [runnable")):
			return
		case i == 0:
			runtime.Gosched() // with one processor, this is enough
		default:
			time.Sleep(time.Millisecond)
		}
	}
}
