package cause_test

// This file makes, writes and reads the recordings of recorded_test.go. A recording is compressed JSON with the
// field names of run.Result, so "zcat NAME.json.gz" shows it, and a new field of a run leaves it readable.

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	kubejson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// fixtureProject runs the fixture as its Deployment does. The verbs stand for its folder and its arguments.
const fixtureProject = `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - name: operator
    dir: %q
    package: ./cmd
    main:
      args: [%s]
      namespace: widgets
      certificates: [/certs]
      services: {"hooks.widgets.svc:443": "9443"}
`

// pairsProject is like fixtureProject for fixtures/examples/pairs and fixtures/examples/webapp.
const pairsProject = `apiVersion: vmreplay/v1alpha1
kind: Project
trees:
  - {name: operator, dir: %q, package: ./cmd, main: {namespace: system, args: [%s]}}
`

// recordRuns runs the scenario of a mistake on the fixture, and writes the recording.
func recordRuns(t *testing.T, m plantedMistake) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	root := userfile.RepositoryRoot(here)
	args := strings.Join(append([]string{"-mistake=" + m.name}, m.args...), ", ")
	project, fixture := fixtureProject, filepath.Join(root, "fixtures", "examples", "operator")
	switch {
	case m.inWebApp:
		project, fixture = pairsProject, filepath.Join(root, "fixtures", "examples", "webapp")
	case m.scenario != "":
		project, fixture, args = pairsProject, filepath.Join(root, "fixtures", "examples", "pairs"), strconv.Quote("-mistake="+m.name+","+m.beside)
	}
	dir := testfiles.New(t, map[string]string{"trees.yaml": fmt.Sprintf(project, fixture, args)})
	selection := scenariofiles.Selection{CodeSource: scenariofiles.CodeSource{Trees: scenariofiles.Trees{File: filepath.Join(dir, "trees.yaml"), Dir: "operator"}}}
	caseOf := func(name string) *scenariofiles.PlannedRun {
		p, err := selection.Plan([]string{filepath.Join(recordedDir, name+".yaml")})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		return &p.Cases[0]
	}

	live := runCase(t, caseOf(m.scenarioName()))
	live.sources = map[string]string{}
	for _, ran := range live.failing.Trace.Ran {
		for _, w := range ran.Path {
			live.sources[w.File] = string(cause.SourceIn(fixture)(w.File))
		}
	}
	if m.like != "" {
		like := caseOf(m.like)
		live.passing = sim.Run(t, like.Scenario, like.Variant, withCallStacks(like))
	}
	text, err := json.Marshal(newRecording(live))
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{root, dir} {
		if bytes.Contains(text, []byte(folder)) {
			t.Fatalf("the recording names %s, which exists only on this machine", folder)
		}
	}
	var compressed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&compressed, gzip.BestCompression) // the level is valid, and a buffer does not fail
	w.Write(text)
	w.Close()
	testfiles.Write(t, m.file(".json.gz"), compressed.String())

	read := readRuns(t, m.file(".json.gz"), live.failing.Scenario)
	if diff := cmp.Diff(live.describe(), read.describe()); diff != "" {
		t.Fatalf("the recording lacks something that the diagnosis reads (-live +recorded):\n%s", diff)
	}
}

func withCallStacks(c *scenariofiles.PlannedRun) sim.Options {
	o := c.Options(*c.Scenario.Seed)
	o.Exchanges = true
	return o
}

// runCase runs a scenario as it is written, and then without one fault at a time until it passes.
func runCase(t *testing.T, c *scenariofiles.PlannedRun) *runs {
	o := withCallStacks(c)
	r := &runs{failing: sim.Judge(t, c.Scenario, c.Variant, o)}
	if r.failing.Status != run.Judged || !r.failing.Red() {
		t.Fatalf("expected a failed check, found none; the run's status is %q %s", r.failing.Status, r.failing.Detail)
	}
	for i := range slices.Backward(c.Scenario.Schedule) {
		written := *c.Scenario.Scenario
		written.Schedule = slices.Delete(slices.Clone(written.Schedule), i, i+1)
		fewer, err := c.Scenario.Simulator().Compile(&written)
		if err != nil {
			t.Fatal(err)
		}
		if result := sim.Run(t, fewer, c.Variant, o); result.Status == run.Judged && !result.Red() {
			r.passing, r.passingFaults = result, faultsOf(fewer)
			break
		}
	}
	return r
}

// A recording is the JSON form of runs. It leaves out the scenario, which has a file of its own.
type recording struct {
	Failing, Passing *recordedRun
	// PassingFaults are the indexes, in the scenario's schedule, of the faults that the passing run has.
	PassingFaults []int
	// Revisions holds each revision of an object once. A trace refers to a revision by its index plus 1.
	Revisions []*revision
	// Sources holds the fixture's files as they were built.
	Sources map[string]string

	numbers map[engine.Revision]int // the inverse of Revisions, while the recording is made
}

type recordedRun struct {
	Checks     []check.Result
	Exits      []run.Exit
	Denials    []run.Denial
	Violations []recordedViolation
	Trace      recordedTrace
}

// These types embed the type of a run, and shadow those of its fields that JSON cannot hold.
type (
	recordedViolation struct {
		run.OracleFailure
		Probe *recordedProbe
		Fresh *recordedTrace
	}
	recordedProbe struct {
		run.Probe
		Trace recordedTrace
	}
	recordedTrace struct {
		engine.Trace
		Given []recordedChange
		Steps []recordedStep
	}
	recordedStep struct {
		engine.Step
		Changes  []recordedChange
		Revision int
	}
	recordedChange struct {
		engine.Change
		Before, After int
	}
)

// A revision implements engine.Revision.
type revision struct {
	Object          engine.Ref
	ResourceVersion uint64
	Fields          map[string]any
}

func (r *revision) Ref() engine.Ref         { return r.Object }
func (r *revision) Version() uint64         { return r.ResourceVersion }
func (r *revision) Content() map[string]any { return r.Fields }

func newRecording(r *runs) *recording {
	rec := &recording{Sources: r.sources, numbers: map[engine.Revision]int{}}
	rec.Failing, rec.Passing = rec.addRun(r.failing), rec.addRun(r.passing)
	for i, f := range faultsOf(r.failing.Scenario) {
		if slices.Contains(r.passingFaults, f) {
			rec.PassingFaults = append(rec.PassingFaults, i)
		}
	}
	return rec
}

func (rec *recording) addRun(r *run.Result) *recordedRun {
	if r == nil {
		return nil
	}
	run := &recordedRun{Checks: r.Checks, Exits: r.Exits, Denials: r.Denials, Trace: rec.addTrace(r.Trace)}
	for _, v := range r.Violations {
		recorded := recordedViolation{OracleFailure: v}
		if v.Probe != nil {
			recorded.Probe = &recordedProbe{*v.Probe, rec.addTrace(v.Probe.Trace)}
		}
		if v.Fresh != nil {
			recorded.Fresh = new(rec.addTrace(v.Fresh))
		}
		run.Violations = append(run.Violations, recorded)
	}
	return run
}

func (rec *recording) addTrace(t *engine.Trace) recordedTrace {
	trace := recordedTrace{Trace: *t, Given: rec.addChanges(t.Given)}
	for _, s := range t.Steps {
		if s.Exchange != nil && !s.Failed() && s.Point.Verb != "patch" { // the revisions hold what the other bodies say
			s.Exchange = &engine.Exchange{Method: s.Exchange.Method, Path: s.Exchange.Path, Callers: s.Exchange.Callers}
		}
		trace.Steps = append(trace.Steps, recordedStep{s, rec.addChanges(s.Changes), rec.addRevision(s.Revision)})
	}
	return trace
}

func (rec *recording) addChanges(changes []engine.Change) (all []recordedChange) {
	for _, c := range changes {
		all = append(all, recordedChange{c, rec.addRevision(c.Before), rec.addRevision(c.After)})
	}
	return all
}

func (rec *recording) addRevision(r engine.Revision) int {
	if r != nil && rec.numbers[r] == 0 {
		rec.Revisions = append(rec.Revisions, &revision{r.Ref(), r.Version(), r.Content()})
		rec.numbers[r] = len(rec.Revisions)
	}
	return rec.numbers[r]
}

// readRuns reads the recorded runs of a scenario.
func readRuns(t *testing.T, path string, scenario *run.LoadedScenario) *runs {
	t.Helper()
	compressed, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v: run the test with -record", err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	var rec recording
	if err := kubejson.Unmarshal(text, &rec); err != nil { // unlike encoding/json, it keeps integers as int64
		t.Fatalf("%s: %v: run the test with -record", path, err)
	}
	r := &runs{failing: rec.run(rec.Failing, scenario), passing: rec.run(rec.Passing, scenario), sources: rec.Sources}
	for _, i := range rec.PassingFaults {
		r.passingFaults = append(r.passingFaults, scenario.Schedule[i].Fault)
	}
	return r
}

func (rec *recording) run(result *recordedRun, scenario *run.LoadedScenario) *run.Result {
	if result == nil {
		return nil
	}
	r := &run.Result{Scenario: scenario, Status: run.Judged, Checks: result.Checks, Exits: result.Exits, Denials: result.Denials, Trace: rec.trace(result.Trace)}
	for _, v := range result.Violations {
		if v.Probe != nil {
			v.OracleFailure.Probe = &run.Probe{Trace: rec.trace(v.Probe.Trace), First: v.Probe.First, Second: v.Probe.Second}
		}
		if v.Fresh != nil {
			v.OracleFailure.Fresh = rec.trace(*v.Fresh)
		}
		r.Violations = append(r.Violations, v.OracleFailure)
	}
	return r
}

func (rec *recording) trace(recorded recordedTrace) *engine.Trace {
	t := &recorded.Trace
	t.Given = rec.changes(recorded.Given)
	for _, s := range recorded.Steps {
		s.Step.Changes, s.Step.Revision = rec.changes(s.Changes), rec.revision(s.Revision)
		t.Steps = append(t.Steps, s.Step)
	}
	return t
}

func (rec *recording) changes(recorded []recordedChange) (all []engine.Change) {
	for _, c := range recorded {
		c.Change.Before, c.Change.After = rec.revision(c.Before), rec.revision(c.After)
		all = append(all, c.Change)
	}
	return all
}

func (rec *recording) revision(number int) engine.Revision {
	if number == 0 {
		return nil
	}
	return rec.Revisions[number-1]
}
