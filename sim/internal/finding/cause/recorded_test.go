package cause_test

// These tests diagnose recorded runs of the operators in fixtures, so they build and run no operator. For
// each planted mistake, testdata/recorded holds three files:
//
//	NAME.yaml     the scenario that "vmreplay try --out DIR -- -mistake=NAME" saves, renamed to NAME
//	NAME.json.gz  the failing run of that scenario, and the passing run that the diagnosis compares it with
//	NAME.golden   the diagnosis and its wording
//
// After a change of wording, rewrite the golden files and review their diff:
//
//	go test -run TestRecorded . -rewrite
//
// After adding a scenario, or after a change of what a run holds, record the runs again. That builds the fixture:
//
//	go test -run TestRecorded . -record -rewrite

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

var (
	rewrite = flag.Bool("rewrite", false, "rewrite the golden files in testdata/recorded")
	record  = flag.Bool("record", false, "build fixtures/examples/operator, and record the runs in testdata/recorded again")
)

// A plantedMistake is a value of the fixture's flag -mistake.
type plantedMistake struct {
	name string
	// id is the ID of the finding. Users' baseline files hold such IDs, so -rewrite cannot change it.
	id string
	// args are further arguments that the fixture needs to make the mistake.
	args []string
	// like names the scenario of the passing run, if that is not the failing scenario with one fault less.
	like string
	// scenario is set for a mistake of fixtures/examples/pairs, and names the scenario that it shares with its twin.
	scenario string
	// inWebApp is set for a mistake of fixtures/examples/webapp, which has a scenario too.
	inWebApp bool
	// beside is a further value for that fixture's flag, such as noisy.
	beside string
	// formerly is the ID by which release 9a7be061 knows the finding, if the diagnosis has to supply that.
	formerly string
}

var plantedMistakes = []plantedMistake{
	{name: "deaf", id: "f2e7497b"},
	{name: "forgets", id: "3317e466"},
	{name: "half", id: "b53beed1", like: "in-order"},
	{name: "hasty", id: "90ccaf8c"}, // fixed names for the parts correct both hasty and stale, so they share an ID
	{name: "jams", id: "1d490d24", formerly: "3317e466"},
	{name: "order", id: "c38d7988"},
	{name: "spins", id: "3854a1fb"},
	{name: "stale", id: "90ccaf8c"},
	{name: "stuck", id: "3d9d3f9a"},
	{name: "travels", id: "78f6b12d", args: []string{"-cached-lists"}},
	{name: "trusts", id: "98030414"}, // earlier baselines have the ID of the cause, which the golden file pins
	{name: "usurps", id: "90eb650f", args: []string{"-leader-elect"}},

	{name: "skips-unexposed", id: "23c79aec", scenario: "unexposed"},
	{name: "wants-label", id: "3fbc2ee5", scenario: "unexposed"},
	{name: "waits-for-ready", id: "7700fdcb", beside: "noisy", scenario: "corrected"},
	{name: "creates-only", id: "a6e7272f", beside: "noisy", scenario: "corrected"},
	{name: "image-once", id: "5f44d7b6", beside: "noisy", scenario: "edited"},
	{name: "placement-once", id: "1802e56c", beside: "noisy", scenario: "edited"},
	{name: "merges", id: "f29d9ad3", scenario: "unplaced"},
	{name: "agent-once", id: "4052ad3c", scenario: "drained"},
	{name: "keeps-finalizer", id: "5129c04b", beside: "noisy", scenario: "deleted"},
	// One mistake with two triggers.
	{name: "generates-name", id: "3f89df43", scenario: "lagging"},
	{name: "generates-name-crash", id: "3f89df43", beside: "generates-name", scenario: "crashed", formerly: "69cf3393"},

	// Only the restart repairs the child in the passing run.
	{name: "unwatched-child", id: "ab41d785", inWebApp: true, scenario: "edited-before-a-restart", formerly: "f16bcf7b"},
}

var recordedDir = filepath.Join("testdata", "recorded")

func (m plantedMistake) file(extension string) string {
	return filepath.Join(recordedDir, m.name+extension)
}

func (m plantedMistake) scenarioName() string {
	if m.scenario != "" {
		return m.scenario
	}
	return m.name
}

// Accepting one mistake in a baseline must not hide another that fails the same scenario.
func TestMistakesWithOneSymptomHaveTwoIDs(t *testing.T) {
	for i, a := range plantedMistakes {
		for _, b := range plantedMistakes[:i] {
			if a.scenario != "" && a.scenario == b.scenario && a.id == b.id {
				t.Errorf("%s and %s have the same ID, %s", a.name, b.name, a.id)
			}
		}
	}
}

// The run of "forgets" lacks a retry. If its queue shows a requeue, the retry is only late.
func TestARequeuedErrorIsNotDropped(t *testing.T) {
	loaded, err := new(scenariofiles.CodeSource).Load([]string{filepath.Join(recordedDir, "forgets.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	runs := readRuns(t, filepath.Join(recordedDir, "forgets.json.gz"), loaded[0])
	dropped, trace := runs.diagnose(), runs.failing.Trace
	for i, s := range trace.Steps {
		if s.Failed() {
			for _, n := range []engine.Note{{Op: protocol.QueueGet, After: i}, {Op: protocol.QueueRateLimited, After: i + 1}, {Op: protocol.QueueDone, After: i + 1}} {
				n.At, n.Process, n.Source = s.At, s.Point.Process, "widgets"
				trace.Notes = append(trace.Notes, n)
			}
		}
	}
	if late := runs.diagnose(); dropped.Mark.Act != cause.DropsError || late.Mark.Act != cause.RunsLast || late.Former != dropped.Mistake {
		t.Errorf("expected a late retry that formerly was %+v, found %+v at %+v, formerly %+v", dropped.Mistake, late.Mistake, late.Mark, late.Former)
	}
}

func TestRecordedMistakes(t *testing.T) {
	var paths []string
	for _, m := range plantedMistakes {
		paths = append(paths, filepath.Join(recordedDir, m.scenarioName()+".yaml"))
	}
	loaded, err := new(scenariofiles.CodeSource).Load(slices.Compact(paths))
	if err != nil {
		t.Fatal(err)
	}
	scenarios := map[string]*run.LoadedScenario{}
	for _, scenario := range loaded {
		scenarios[scenario.Metadata.Name] = scenario
	}
	for _, m := range plantedMistakes {
		t.Run(m.name, func(t *testing.T) {
			if *record {
				recordRuns(t, m)
			}
			runs := readRuns(t, m.file(".json.gz"), scenarios[m.scenarioName()])
			if got := runs.id(); got != m.id {
				t.Errorf("the ID is %s, want %s: the baseline files of users would no longer accept this finding", got, m.id)
			}
			if got := runs.diagnose().Former.ID(); m.formerly != "" && got != m.formerly {
				t.Errorf("the former ID is %s, want %s: released baseline files would no longer accept this finding", got, m.formerly)
			}
			compareWithGolden(t, m.file(".golden"), runs.describe())

			moved := readRuns(t, m.file(".json.gz"), scenarios[m.scenarioName()])
			moved.moveLines(100)
			if got := moved.id(); got != m.id {
				t.Errorf("after all source lines have moved, the ID is %s, want %s", got, m.id)
			}
			if got, want := moved.diagnose().Mark.Line, runs.diagnose().Mark.Line+100; got != want {
				t.Errorf("after all source lines have moved, line %d is marked, want %d", got, want)
			}
		})
	}
}

func compareWithGolden(t *testing.T, path, got string) {
	t.Helper()
	if *rewrite {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs; if that is intended, run the test with -rewrite (-want +got):\n%s", path, diff)
	}
}

// runs are the input of a diagnosis. Both runs have call stacks.
type runs struct {
	failing *run.Result
	// passing is nil if there is no run to compare with. passingFaults are the faults of the passing run.
	passing       *run.Result
	passingFaults fault.Schedule
	// sources holds the text of the operator's files by their names.
	sources map[string]string
}

// faultsOf returns the faults that a scenario injects.
func faultsOf(scenario *run.LoadedScenario) (all fault.Schedule) {
	for _, injected := range scenario.Schedule {
		all = append(all, injected.Fault)
	}
	return all
}

func (r *runs) analyzer() *cause.Analyzer {
	if r.passing == nil {
		return cause.New(r.failing, nil)
	}
	return cause.New(r.passing, r.passingFaults)
}

func (r *runs) diagnose() cause.Diagnosis {
	failed := r.analyzer().FirstFailed(r.failing)
	source := func(file string) []byte { return []byte(r.sources[file]) }
	return cause.Diagnose(cause.TracedFailure{Run: r.failing, Check: failed, Faults: faultsOf(r.failing.Scenario), Passing: r.passing, Source: source})
}

// id returns the ID of the finding: that of the mistake or, as for a panic, that of the cause.
func (r *runs) id() string {
	if mistake := r.diagnose().Mistake; mistake != (cause.Mistake{}) {
		return mistake.ID()
	}
	return r.analyzer().Cause(r.failing).ID()
}

// describe returns everything that the packages cause and narrate say about the failure.
func (r *runs) describe() string {
	var text strings.Builder
	section := func(name string, lines ...string) {
		for _, line := range lines {
			fmt.Fprintf(&text, "%-8s %s\n", name, line)
			name = ""
		}
	}
	analyzer, faults, d := r.analyzer(), faultsOf(r.failing.Scenario), r.diagnose()
	cause := analyzer.Cause(r.failing)
	section("mistake", strings.TrimSpace(fmt.Sprintf("%s in %q: %s", d.Mistake.Class, d.Mistake.Where, d.Mistake.What)))
	section("mark", fmt.Sprintf("%+v", d.Mark))
	section("rank", d.Rank.String())
	section("cause", cause.ID(), cause.String())

	failure := narrate.FailingRun{Run: r.failing, Check: analyzer.FirstFailed(r.failing), Faults: faults, Cause: cause, Mark: d.Mark}
	differs, _ := analyzer.Compare(r.failing)
	failure.Write, failure.Omitted = differs.Request, differs.Omitted
	account := failure.Account()
	section("title", account.Title)
	section("faults", account.Faults...)
	section("effect", account.Effect...)
	section("conduct", narrate.Cause(&account, cause, d.Mark)...)

	code := analyzer.Locate(r.failing, r.failing.Trace, func() *engine.Trace { return r.passing.Trace }, faults, cause)
	section("details", analyzer.Explain(r.failing, faults, cause, code, false)...)
	return text.String()
}

// dumpLine matches the end of a position in a goroutine dump.
var dumpLine = regexp.MustCompile(`\.go:\d+`)

// moveLines changes the runs as if every source file of the operator had n more lines at its top.
func (r *runs) moveLines(n int) {
	move := func(stack []string) {
		for i, frame := range callstack.ParseAll(stack) {
			frame.Line += n
			stack[i] = frame.String()
		}
	}
	for name, text := range r.sources {
		r.sources[name] = strings.Repeat("\n", n) + text
	}
	for i := range r.failing.Exits {
		exit := &r.failing.Exits[i]
		exit.Stack = dumpLine.ReplaceAllStringFunc(exit.Stack, func(position string) string {
			moved := []string{position}
			move(moved)
			return moved[0]
		})
	}
	for _, trace := range r.traces() {
		for _, step := range trace.Steps {
			if step.Exchange != nil {
				move(step.Exchange.Callers)
			}
		}
		for _, note := range trace.Notes {
			move(note.Callers)
		}
		for _, ran := range trace.Ran {
			for _, w := range ran.Path { // a recording shares no waypoint, so each moves once
				w.Line, w.End, w.Start = w.Line+n, w.End+n, w.Start+n
			}
		}
	}
}

func (r *runs) traces() []*engine.Trace {
	all := []*engine.Trace{r.failing.Trace}
	if r.passing != nil {
		all = append(all, r.passing.Trace)
	}
	for _, v := range r.failing.Violations {
		if v.Probe != nil {
			all = append(all, v.Probe.Trace)
		}
		if v.Fresh != nil {
			all = append(all, v.Fresh)
		}
	}
	return all
}
