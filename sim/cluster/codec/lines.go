package codec

import (
	"bufio"
	"io"

	"k8s.io/apimachinery/pkg/runtime"
)

// lines reads the events of a watch by their lines, which is how servers write them.
// Kubernetes' own framer looks for the end of each object instead, character by character.
type lineFramer struct{ runtime.Framer }

// NewFrameReader implements runtime.Framer.
func (lineFramer) NewFrameReader(r io.ReadCloser) io.ReadCloser {
	return &lineReader{Closer: r, text: bufio.NewReader(r)}
}

type lineReader struct {
	io.Closer
	text *bufio.Reader
	rest []byte // of a line that the last buffer was too short for
}

// Read gives a line. With io.ErrShortBuffer it gives the beginning of one.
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
