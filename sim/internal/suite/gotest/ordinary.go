package gotest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"
)

// ordinaryResults are the results of one go test command outside the simulation.
type ordinaryResults struct {
	// Run and Skip are the values of those flags.
	Run, Skip string
	// Settings are the other arguments that may decide which tests run, such as -tags and -ginkgo.focus.
	Settings []string
	FailFast bool
	Failed   bool
	// Packages holds the results by import path.
	Packages map[string]*packageResult
}

// A packageResult is what go test has printed about one package.
type packageResult struct {
	Passed, Panicked bool
	// Failed and Skipped name tests. go test names the latter only with -v or -json.
	Failed, Skipped []string
}

// testOrdinary runs go test outside the simulation.
func (p *process) testOrdinary(ctx context.Context, b *goBuild, g goArgs, record *invocation) (int, error) {
	code, err := p.runOrdinary(ctx, b, g, record)
	if err != nil {
		return 0, err
	}
	record.Results.Failed = code != 0 && !record.RunsNothing
	if code > 1 || code == 1 && !p.compiles(ctx, b, g) {
		record.Broken = true
		b.distrust()
	}
	return code, nil
}

// compiles reports whether packages and their tests compile. After a go test, all answers come from the build cache.
func (p *process) compiles(ctx context.Context, b *goBuild, g goArgs) bool {
	cmd := p.goCommand(b, "list", []string{"-test", "-export"}, g.only("race", "trimpath"), g.packages)
	cmd.Stdout = nil
	cmd.Stderr = nil
	code, err := p.wait(ctx, cmd)
	return err == nil && code == 0
}

// selectsAny reports whether -run and -skip may select a test of ordinary packages. It judges only their parts for
// top-level tests.
func (p *process) selectsAny(ctx context.Context, b *goBuild, g goArgs) bool {
	pattern, _, _ := strings.Cut(g.value("run"), "/")
	skip, err := regexp.Compile(cmp.Or(g.value("skip"), "^$")) // a pattern with a slash matches no top-level name
	if err != nil || strings.Contains(g.value("run")[len(pattern):], "|") {
		return true
	}
	cmd := p.goCommand(b, "test", []string{"-json=false", "-list=" + cmp.Or(pattern, ".")}, g.only("race", "trimpath", "vet"), g.packages)
	if (goArgs{defaults: g.defaults}).hasAny("coverprofile") { // the profile of the tests must stay
		cmd.Args = append(cmd.Args, "-coverprofile=")
	}
	var out strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = nil
	code, err := p.wait(ctx, cmd)
	// Each name has a line of its own, and the go command's lines have tabs.
	isSelected := func(line string) bool { return len(strings.Fields(line)) == 1 && !skip.MatchString(line) }
	return err != nil || code != 0 || slices.ContainsFunc(strings.Split(out.String(), "\n"), isSelected)
}

// runOrdinary runs go test with the user's arguments. If its exit code may get lost, it records which tests have failed.
func (p *process) runOrdinary(ctx context.Context, b *goBuild, g goArgs, record *invocation) (int, error) {
	cmd := p.goCommand(b, "test", g.except(loadFlags...), g.packages, g.rest)
	if !p.isWrapped || record.RunsNothing {
		return p.wait(ctx, cmd)
	}
	reader := newResultReader(g)
	cmd.Stdout = io.MultiWriter(reader, cmd.Stdout)
	code, err := p.wait(ctx, cmd)
	record.Results = reader.results
	return code, err
}

// A resultReader takes the output of go test. Adding -json would be simpler, but would change what the user's command reads.
type resultReader struct {
	results ordinaryResults
	isJSON  bool
	// line is the part of a line that has arrived.
	line []byte
	// open holds the packages that have not ended. Without -json there is one at a time, under the key "".
	open map[string]*packageResult
}

func newResultReader(g goArgs) *resultReader {
	return &resultReader{isJSON: g.hasAny("json"), open: map[string]*packageResult{}, results: ordinaryResults{
		Run: g.value("run"), Skip: g.value("skip"), Settings: append(g.inEffect("tags", "short", "race"), g.rest...),
		FailFast: g.hasAny("failfast"), Packages: map[string]*packageResult{},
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
		r.open[key] = new(packageResult)
	}
	switch p := r.open[key]; {
	case strings.HasPrefix(e.Output, "panic: "):
		p.Panicked = true
	case e.Test != "" && e.Action == "fail":
		p.Failed = append(p.Failed, e.Test)
	case e.Test != "" && e.Action == "skip":
		p.Skipped = append(p.Skipped, e.Test)
	case e.Test == "" && (e.Action == "pass" || e.Action == "fail"):
		p.Passed = e.Action == "pass"
		r.results.Packages[e.Package] = p
		delete(r.open, key)
	}
}
