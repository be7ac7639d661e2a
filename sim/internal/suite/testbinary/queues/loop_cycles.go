package queues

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
	// progressPasses is how many new passes in a row show that a key has left its cycle, for example to begin a job.
	progressPasses = 3
)

// A cycle recognizes a loop that makes no progress: a pass changes objects with the same requests as an earlier pass, although
// no test has written since. An example is a status message that depends on the order of a map. That loop ends whenever
// two passes agree, and starts again at the next event, so it rarely reaches loopLength.
type cycle struct {
	// pass covers the writes of the current reconcile. It is nil if there are none.
	pass hash.Hash64
	// seen holds the hashes of the latest passes since the loop has started or a test has written.
	seen     []uint64
	revisits int
	// newPasses counts the latest passes in a row that have repeated no earlier one.
	newPasses  int
	isReported bool
}

func (c *cycle) isFound() bool { return c.revisits >= cycleRevisits }

// isRunning reports whether the key is still in the cycle that was found.
func (c *cycle) isRunning() bool { return c.isFound() && c.newPasses < progressPasses }

// addWrite adds a request that has changed an object to the current pass.
func (c *cycle) addWrite(r *http.Request) {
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
	if c.pass == nil {
		return
	}
	sum := c.pass.Sum64()
	c.pass = nil
	if slices.Contains(c.seen, sum) {
		c.revisits++
		c.newPasses = 0
		return
	}
	c.newPasses++
	if len(c.seen) == loopLength {
		c.seen = c.seen[1:]
	}
	c.seen = append(c.seen, sum)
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
