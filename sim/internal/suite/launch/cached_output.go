package launch

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
)

// A cacheReader takes the output of go test, which has no other way to say that a result is cached.
type cacheReader struct {
	// cached holds import paths.
	cached map[string]bool
	isJSON bool
	// line is the part of a line that has arrived.
	line []byte
}

func newCacheReader(g goargs.GoTestArgs) *cacheReader {
	return &cacheReader{cached: map[string]bool{}, isJSON: g.HasAny("json")}
}

func (r *cacheReader) Write(text []byte) (int, error) {
	for part := range bytes.Lines(text) {
		r.line = append(r.line, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			r.takeLine()
			r.line = r.line[:0]
		}
	}
	return len(text), nil
}

func (r *cacheReader) takeLine() {
	const mark = "(cached)"
	if !bytes.Contains(r.line, []byte(mark)) {
		return
	}
	e := testEvent{Output: string(r.line)}
	if r.isJSON {
		_ = json.Unmarshal(r.line, &e) // any other line has no result
	}
	fields := strings.Split(e.Output, "\t")
	if len(fields) >= 3 && fields[0] == "ok  " && strings.HasPrefix(fields[2], mark) {
		r.cached[fields[1]] = true
	}
}
