package launch

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
)

// A resultReader takes the output of go test. Adding -json would be simpler, but would change what the user's command reads.
type resultReader struct {
	results session.OrdinaryResults
	isJSON  bool
	// line is the part of a line that has arrived.
	line []byte
	// open holds the packages that have not ended. Without -json there is one at a time, under the key "".
	open map[string]*session.PackageResult
}

func newResultReader(g goargs.GoTestArgs) *resultReader {
	return &resultReader{isJSON: g.HasAny("json"), open: map[string]*session.PackageResult{}, results: session.OrdinaryResults{
		Run: g.Value("run"), Skip: g.Value("skip"),
		FailFast: g.HasAny("failfast"), Packages: map[string]*session.PackageResult{},
	}}
}

func (r *resultReader) Write(text []byte) (int, error) {
	for part := range bytes.Lines(text) {
		r.line = append(r.line, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			r.take(r.decode())
			r.line = r.line[:0]
		}
	}
	return len(text), nil
}

// A testEvent is an event of "go doc test2json".
type testEvent struct{ Action, Package, Test, Output string }

// The lines that test2json takes for the end of a test and of a package. The output of a test may lack its last newline.
var (
	testEnd    = regexp.MustCompile(`--- (FAIL|SKIP): (\S+) \([\d.]+s\)\n`)
	packageEnd = regexp.MustCompile(`^(ok  |FAIL)\t(\S+)`)
)

func (r *resultReader) decode() (e testEvent) {
	if r.isJSON {
		_ = json.Unmarshal(r.line, &e) // any other line has no result
		return e
	}
	line := string(r.line)
	actions := map[string]string{"ok  ": "pass", "FAIL": "fail", "SKIP": "skip"}
	if match := testEnd.FindStringSubmatch(line); match != nil {
		return testEvent{Action: actions[match[1]], Test: match[2]}
	}
	if match := packageEnd.FindStringSubmatch(line); match != nil {
		return testEvent{Action: actions[match[1]], Package: match[2]}
	}
	return testEvent{Output: line}
}

func (r *resultReader) take(e testEvent) {
	key := ""
	if r.isJSON {
		key = e.Package
	}
	if r.open[key] == nil {
		r.open[key] = new(session.PackageResult)
	}
	isEnd := e.Action == "pass" || e.Action == "fail"
	switch p := r.open[key]; {
	case strings.HasPrefix(e.Output, "panic: "):
		p.Panicked = true
	case e.Test != "" && e.Action == "fail":
		p.Failed = append(p.Failed, e.Test)
	case e.Test != "" && e.Action == "skip":
		p.Skipped = append(p.Skipped, e.Test)
	case e.Test == "" && isEnd:
		p.Passed = e.Action == "pass"
		r.results.Packages[e.Package] = p
		delete(r.open, key)
	}
}
