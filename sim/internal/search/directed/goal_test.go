package directed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const program = `package main

func sync(o Object) {
	klog.Infof("starting to sync the gear %s", o.Name)
	if err := create(o); err != nil {
		klog.Errorf("cannot create the pod of %s: %v", o.Name, err)
	}
	klog.Infof("finished with the gear %s", o.Name)
}

func other() { _ = *missing }
`

// goalOf matches a report against a module with two programs, of which the first is under test.
func goalOf(t *testing.T, text string) (*Goal, error) {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"go.mod": "module op\n", "main.go": program, "report.md": text,
		"agent/main.go": "package main\n\nfunc main() { klog.Errorf(\"the agent lost its socket %s\", path) }\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	report, err := (&bugreport.ReportFiles{Paths: []string{filepath.Join(dir, "report.md")}}).Report()
	if err != nil {
		t.Fatal(err)
	}
	code := coverage.Load([]coverage.SourceFile{{Name: "main.go", Path: "main.go", Package: "op", Text: []byte(program)}})
	return NewGoal(&LogQuery{Report: report, OnSection: func(render.Section) {}}, CodeUnderTest{Dir: dir, Module: dir, Program: code})
}

func mustGoal(t *testing.T, lines ...string) *Goal {
	t.Helper()
	g, err := goalOf(t, "```\n"+strings.Join(lines, "\n")+"\n```\n")
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func logging(lines ...string) *run.Result {
	r := &run.Result{Trace: &engine.Trace{}}
	for _, text := range lines {
		r.Trace.Notes = append(r.Trace.Notes, engine.Note{Source: protocol.SourceLog, Text: text})
	}
	return r
}

const (
	started  = "I0101 10:00:00.000000 1 main.go:4] starting to sync the gear <name>"
	failed   = `E0101 10:00:01.000000 1 main.go:6] cannot create the pod of a: pods "a" already exists`
	finished = "I0101 10:00:02.000000 1 main.go:8] finished with the gear a"
)

func TestUsesOfLines(t *testing.T) {
	g := mustGoal(t, started, "E0101 10:00:01.000000 1 main.go:3] the agent lost its socket /run/a", "I0101 10:00:01.000000 1 main.go:9] this wording was changed long ago",
		`I0101 10:00:01.000000 1 controller.go:217] "Starting workers" controller="gear"`)
	var uses []Use
	for _, l := range g.linesBeside(nil) {
		uses = append(uses, l.Use)
	}
	if diff := cmp.Diff([]Use{Followed, Elsewhere, Unmatched, Library}, uses); diff != "" {
		t.Error(diff)
	}
}

func TestNothingToSearchFor(t *testing.T) {
	for text, want := range map[string]string{
		"```\n2026/01/01 10:00:00 [error] 7#7: connect() failed (111: Connection refused) while connecting to upstream\n```\n": "found 1 line that it does not log",
		"```\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, uid: b}\n```\n":                                             "found objects without these",
		"It does not work.\n": "expected log lines or a panic in the report, found none",
		"```\nE0101 10:00:01.000000 1 main.go:3] the agent lost its socket /run/a\n```\n": "found 1 line that it does not log: they may come from another program or version",
	} {
		if _, err := goalOf(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestRunsAreOrderedByFollowedLinesAndThenByOrder(t *testing.T) {
	g := mustGoal(t, started, failed, finished)
	start, exists, end := "starting to sync the gear x", `cannot create the pod of x: pods "x" already exists`, "finished with the gear x"
	last := -1.0
	for i, run := range [][]string{{}, {start}, {start, "cannot create the pod of x: etcdserver: leader changed", end}, {end, exists, start}, {end, start, exists, end}} {
		p := g.Measure(logging(run...))
		if p.value() <= last || p.Complete() != (i >= 3) {
			t.Errorf("%q: value %v after %v, complete: %v", run, p.value(), last, p.Complete())
		}
		last = p.value()
	}
}

func TestPanicInAnotherFunction(t *testing.T) {
	const value = "runtime error: invalid memory address or nil pointer dereference"
	g := mustGoal(t, "panic: "+value, "", "goroutine 1 [running]:", "main.other()", "\t/src/main.go:11 +0x1d")
	for function, want := range map[string]bool{"other": true, "sync": false} {
		r := logging()
		r.Trace.Recovered = []engine.Note{{Text: value, Callers: []string{"main.go:5 " + function}}}
		if got := g.Measure(r).Complete(); got != want {
			t.Errorf("a panic in %s: complete is %v", function, got)
		}
	}
}

func TestLongLogKeepsItsErrors(t *testing.T) {
	g := mustGoal(t, failed)
	for i := range 2 * maxFollowed {
		routine := &line{use: Followed}
		routine.Line.Text = fmt.Sprint(i)
		g.lines = append(g.lines, routine)
	}
	g.followed = nil
	g.chooseFollowed()
	if len(g.followed) != maxFollowed || !g.followed[0].Line.Severe || g.followed[maxFollowed-1] != g.lines[len(g.lines)-1] {
		t.Errorf("got %d followed lines, from %q", len(g.followed), g.followed[0].Line.Text)
	}
}

func TestFaultsThatFitAnError(t *testing.T) {
	l := mustGoal(t, failed).followed[0]
	step := func(verb, kind, caller string) *engine.Step {
		return &engine.Step{Point: engine.Point{Verb: verb, Kind: kind}, Exchange: &engine.Exchange{Callers: []string{caller}}}
	}
	rejected, last := engine.Fault{Effect: fault.Status(500)}, 1000.0
	for _, s := range []*engine.Step{
		step("create", "Pod", "main.go:5 sync"), step("create", "Pod", "main.go:11 other"), step("create", "Secret", "main.go:11 other"), step("delete", "Secret", "main.go:11 other"),
	} {
		got := l.fit(rejected, s)
		if got >= last {
			t.Errorf("%s from %s has %v points, and the step before it %v", s.Point.Action(), s.Exchange.Callers, got, last)
		}
		last = got
	}
}

func TestTheReasonBesideAPositionIsTheErrorOfALine(t *testing.T) {
	g := mustGoal(t, `{"component":"gears","level":"info","msg":"finished with the gear a","pos":"main.go:8","reason":"pods \"a\" already exists"}`)
	for reason, want := range map[string]bool{`pods "x" already exists`: true, "etcdserver: leader changed": false} {
		r := logging(fmt.Sprintf(`finished with the gear x component="gears" pos="main.go:8" reason=%q uid="1"`, reason))
		if got := g.Measure(r).Complete(); got != want {
			t.Errorf("%s: complete is %v", reason, got)
		}
	}
}
