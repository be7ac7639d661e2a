package codec

import (
	"bufio"
	"io"

	"k8s.io/apimachinery/pkg/runtime"
)

// lineFramer splits a watch stream at newlines, since servers write one event per line. Kubernetes'
// own framer scans each JSON object character by character instead.
type lineFramer struct{ runtime.Framer }

// NewFrameReader implements runtime.Framer.
func (lineFramer) NewFrameReader(r io.ReadCloser) io.ReadCloser {
	return &lineReader{Closer: r, text: bufio.NewReader(r)}
}

type lineReader struct {
	io.Closer
	text *bufio.Reader
	rest []byte // remainder of a line that did not fit the last buffer
}

// Read returns one line, or the start of one together with io.ErrShortBuffer.
func (r *lineReader) Read(into []byte) (int, error) {
	if r.rest == nil {
		line, err := r.text.ReadBytes('\n')
		if len(line) == 0 {
			return 0, err
		}
		r.rest = line
	}
	n := copy(into, r.rest)
	if r.rest = r.rest[n:]; len(r.rest) > 0 {
		return n, io.ErrShortBuffer
	}
	r.rest = nil
	return n, nil
}
