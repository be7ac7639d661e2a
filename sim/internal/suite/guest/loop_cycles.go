package guest

import (
	"bytes"
	"hash"
	"hash/fnv"
	"io"
	"net/http"
	"slices"
)

const (
	// cycleStart is the number of passes in a row from which on their writes are compared. Sound controllers need fewer.
	cycleStart = 10
	// cycleRevisits is how many passes must repeat an earlier one for a cycle.
	cycleRevisits = 10
)

// A cycle recognizes a loop that makes no progress: a pass changes objects with the same requests as an earlier pass, although
// no test has written since. An example is a status message that depends on the order of a map. That loop ends whenever
// two passes agree, and starts again at the next event, so it rarely reaches loopLength.
type cycle struct {
	// pass covers the writes of the current reconcile. It is nil if there are none.
	pass hash.Hash64
	// seen holds the hashes of the passes since the loop has started or a test has written.
	seen       []uint64
	revisits   int
	isReported bool
}

func (c *cycle) isFound() bool { return c.revisits >= cycleRevisits }

// addWrite adds a request that has changed an object to the current pass.
func (c *cycle) addWrite(r *http.Request) {
	if c.isFound() {
		return
	}
	body := comparableBody(r)
	if body == nil {
		*c = cycle{}
		return
	}
	if c.pass == nil {
		c.pass = fnv.New64a()
	}
	c.pass.Write([]byte(r.URL.Path))
	c.pass.Write(body)
}

func (c *cycle) endPass() {
	switch {
	case c.pass == nil:
	case slices.Contains(c.seen, c.pass.Sum64()):
		c.revisits++
	case len(c.seen) < loopLength:
		c.seen = append(c.seen, c.pass.Sum64())
	}
	c.pass = nil
}

// comparableBody returns the body of a write, without the resourceVersion if it is JSON. It returns nil if the body cannot be
// read again, and for a JSON patch, which can append to a list each time.
func comparableBody(r *http.Request) []byte {
	if r.GetBody == nil || r.Header.Get("Content-Type") == "application/json-patch+json" {
		return nil
	}
	reader, err := r.GetBody()
	if err != nil {
		return nil
	}
	defer reader.Close()
	body, err := io.ReadAll(reader)
	if err != nil {
		return nil
	}
	before, after, _ := bytes.Cut(body, []byte(`"resourceVersion":"`))
	return append(before, bytes.TrimLeft(after, "0123456789")...)
}
