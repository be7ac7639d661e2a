package console

import (
	"bytes"
	"fmt"
	"io"
	"sync"
)

// endingBytes is about 150 lines of a controller's log.
const endingBytes = 24 << 10

// An Ending holds back the output of a process, and keeps only its end. It is safe for concurrent use.
type Ending struct {
	mu     sync.Mutex
	chunks []heldChunk
	// kept is the length of the chunks, and dropped that of the output before them.
	kept, dropped int
}

// A heldChunk is one write to a stream.
type heldChunk struct {
	to   io.Writer
	text []byte
}

// Hold returns the writer that the process gets in place of a stream.
func (e *Ending) Hold(to io.Writer) io.Writer { return heldStream{e, to} }

type heldStream struct {
	ending *Ending
	to     io.Writer
}

func (s heldStream) Write(p []byte) (int, error) {
	e := s.ending
	e.mu.Lock()
	defer e.mu.Unlock()
	e.chunks = append(e.chunks, heldChunk{s.to, bytes.Clone(p)})
	e.kept += len(p)
	for e.kept > endingBytes {
		e.drop(e.kept - endingBytes)
	}
	return len(p), nil
}

// drop removes up to n bytes from the first chunk.
func (e *Ending) drop(n int) {
	first := &e.chunks[0]
	n = min(n, len(first.text))
	first.text = first.text[n:]
	e.kept -= n
	e.dropped += n
	if len(first.text) == 0 {
		e.chunks = e.chunks[1:]
	}
}

// Release writes the end to its streams, in the original order. If the start is lost, a line on notices says so first, and ends
// with remedy.
func (e *Ending) Release(notices io.Writer, remedy string) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.dropped > 0 {
		e.drop(bytes.IndexByte(e.chunks[0].text, '\n') + 1) // the rest of a line that was cut
		Say(notices, fmt.Sprintf("the first %d KiB of the suite's output are left out: %s", e.dropped>>10+1, remedy))
	}
	for _, chunk := range e.chunks {
		if _, err := chunk.to.Write(chunk.text); err != nil {
			return err
		}
	}
	return nil
}
