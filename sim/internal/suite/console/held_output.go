package console

import (
	"bytes"
	"fmt"
	"io"
	"sync"
)

// maxHeldBytes is about 150 lines of a controller's log.
const maxHeldBytes = 24 << 10

// A HeldOutput holds back the output of a process, and keeps only its end. It is safe for concurrent use.
type HeldOutput struct {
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
func (h *HeldOutput) Hold(to io.Writer) io.Writer { return heldStream{h, to} }

type heldStream struct {
	output *HeldOutput
	to     io.Writer
}

func (s heldStream) Write(p []byte) (int, error) {
	h := s.output
	h.mu.Lock()
	defer h.mu.Unlock()
	h.chunks = append(h.chunks, heldChunk{s.to, bytes.Clone(p)})
	h.kept += len(p)
	for h.kept > maxHeldBytes {
		h.drop(h.kept - maxHeldBytes)
	}
	return len(p), nil
}

// drop removes up to n bytes from the first chunk.
func (h *HeldOutput) drop(n int) {
	first := &h.chunks[0]
	n = min(n, len(first.text))
	first.text = first.text[n:]
	h.kept -= n
	h.dropped += n
	if len(first.text) == 0 {
		h.chunks = h.chunks[1:]
	}
}

// Release writes the end to its streams, in the original order. If the start is lost, a line on notices says so first, and ends
// with remedy.
func (h *HeldOutput) Release(notices io.Writer, remedy string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.dropped > 0 {
		h.drop(bytes.IndexByte(h.chunks[0].text, '\n') + 1) // the rest of a line that was cut
		Say(notices, fmt.Sprintf("the first %d KiB of the suite's output are left out: %s", h.dropped>>10+1, remedy))
	}
	for _, chunk := range h.chunks {
		if _, err := chunk.to.Write(chunk.text); err != nil {
			return err
		}
	}
	return nil
}
