package faults

import (
	"context"
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var update = flag.Bool("update", false, "write the golden files")

// asJSON returns the JSON form of a report, which is the only part that must be reproducible.
func asJSON(t *testing.T, r *finding.Report) string {
	t.Helper()
	text, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// small configures a short search, whose budget ends among the single faults of the code under
// test.
var small = Options{Budget: 45, Depth: 1}

var sharedReport *finding.Report

// smallReport returns the report of the small search, which tests share and must not change.
func smallReport(t *testing.T) *finding.Report {
	t.Helper()
	if sharedReport == nil {
		sharedReport = searched(t, "none", small)
	}
	return sharedReport
}

// A report is the same in every search, and for any number of worker processes.
func TestReportsRepeat(t *testing.T) {
	want := asJSON(t, smallReport(t))
	if again := asJSON(t, searched(t, "none", small)); again != want {
		t.Errorf("a second search gives another report (-first +second):\n%s", cmp.Diff(want, again))
	}
	p := player(t, "none")
	pool, err := NewPool(3, Assignment{Path: webScenario, Variant: "none", Seed: 1}, workerProcess())
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	r, err := NewSearch(p, pool.Runner(), small).Do(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if got := asJSON(t, r); got != want {
		t.Errorf("three processes give another report (-one +three):\n%s", cmp.Diff(want, got))
	}
}

// A cause that another search found is counted, but not reported again.
func TestKnownCauses(t *testing.T) {
	all := smallReport(t)
	if len(all.Findings) == 0 {
		t.Fatal("want findings")
	}
	o := small
	o.Known = func(c *cause.Cause) bool { return c.ID() == all.Findings[0].ID }
	rest := searched(t, "none", o)
	if rest.Schedules != all.Schedules || slices.ContainsFunc(rest.Findings, func(f finding.Finding) bool { return f.ID == all.Findings[0].ID }) {
		t.Errorf("want all schedules and no finding %s, got %+v and %d findings", all.Findings[0].ID, rest.Schedules, len(rest.Findings))
	}
}

// Shards partition the schedules, and their merged report equals that of a single search.
func TestShardsMergeToOneSearch(t *testing.T) {
	checkShards(t, Options{Budget: 40, Depth: 2})
}

func checkShards(t *testing.T, o Options) {
	whole := searched(t, "none", o)
	var parts []*finding.Report
	done := 0
	for i := range 3 {
		o.Shard, o.Shards = i+1, 3
		part := searched(t, "none", o)
		done += part.Schedules.Total()
		parts = append(parts, part)
	}
	if done != o.Budget {
		t.Errorf("depth %d: the shards played %d schedules of %d", o.Depth, done, o.Budget)
	}
	slices.Reverse(parts)
	merged, err := finding.Merge(parts)
	if err != nil {
		t.Fatal(err)
	}
	whole.Shards, whole.Of = merged[0].Shards, merged[0].Of
	if diff := cmp.Diff(asJSON(t, whole), asJSON(t, merged[0])); diff != "" {
		t.Errorf("depth %d (-whole +merged):\n%s", o.Depth, diff)
	}
	if _, err := finding.Merge(parts[1:]); err == nil || !strings.Contains(err.Error(), "expected the reports of 3 shards, found only shards 1, 2") {
		t.Errorf("a shard is missing: %v", err)
	}
	if _, err := finding.Merge(append(parts, parts[0])); err == nil || !strings.Contains(err.Error(), "shard 3 is given twice") {
		t.Errorf("a shard is there twice: %v", err)
	}
}

// A saved finding fails identically every time it runs.
func TestWrittenScenario(t *testing.T) {
	golden, err := filepath.Abs("testdata/found.yaml")
	if err != nil {
		t.Fatal(err)
	}
	s, source := open(t)
	text, err := fs.ReadFile(source.FS, source.Name)
	if err != nil {
		t.Fatal(err)
	}
	source.FS = fstest.MapFS{source.Name: {Data: text}}
	t.Chdir(t.TempDir())
	p, err := NewPlayer(t, Setting{Scenario: s, Variant: "none", Seed: 1, Subjects: []run.RunnableController{web}})
	if err != nil {
		t.Fatal(err)
	}
	search := NewSearch(p, p.Runner(), Options{Budget: 30, Depth: 1, First: true})
	r, err := search.Do(context.Background())
	if err != nil || len(r.Findings) != 1 {
		t.Fatalf("%d findings, error %v", len(r.Findings), err)
	}
	f := &r.Findings[0]
	if err := search.Write(f, source, "found"); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(f.File)
	if err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(golden, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("-want +got, -update writes it:\n%s", diff)
	}
	replayed, _, err := read(f.File)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 10 {
		if o := sim.Run(t, replayed, "none", sim.Options{Seed: uint64(i), Subjects: []run.RunnableController{web}}); o.Trace.Hash != originOf(f).hash || o.Surprise() != "" {
			t.Fatalf("replay %d: hash %016x, want %016x; %s", i, o.Trace.Hash, originOf(f).hash, o.Surprise())
		}
	}
}

// The verdicts that a saved finding records for other variants name only the scenario's own checks,
// even if a variant never reaches a fault's decision point or a timeline event cannot happen.
func TestVerdictsOfOtherVariants(t *testing.T) {
	p := player(t, "all")
	for _, s := range []fault.Schedule{
		{{Point: "web-controller: get Pod default/a #99", Delay: time.Second}},
		{{Point: "user: apply Pod default/a #1", Delay: time.Hour}},
	} {
		f := &finding.Finding{Schedule: s}
		f.Attach(origin{reduced: reduction{scenario: p.Scenario}})
		v, err := NewSearch(p, p.Runner(), small).verdicts(f)
		if err != nil {
			t.Fatal(err)
		}
		for variant, checks := range v.Red {
			if diff := cmp.Diff([]string{"is-served"}, checks); diff != "" {
				t.Errorf("%s is red (-want +got):\n%s", variant, diff)
			}
		}
	}
}

// An interrupted search reports what it did until then.
func TestInterrupted(t *testing.T) {
	p := player(t, "none")
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	o := Options{Budget: 1000, Progress: func(g SearchProgress) {
		if g.Done >= 32 {
			cancel()
		}
	}}
	r, err := NewSearch(p, p.Runner(), o).Do(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Interrupted || r.Schedules.Total() < 32 || r.Schedules.Total() > 100 || len(r.Findings) == 0 {
		t.Errorf("interrupted %v after %d schedules with %d findings", r.Interrupted, r.Schedules.Total(), len(r.Findings))
	}
}

// A failure that coincides with an interrupt is reported unshrunk, and is not described as minimal.
func TestStoppedAtAFinding(t *testing.T) {
	p := player(t, "none")
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var failed fault.Schedule
	play := p.Runner()[0]
	runner := WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) {
		o, err := play(s)
		if o.Red && slices.ContainsFunc(s, func(f engine.Fault) bool { return fault.Shorter(f) > 0 }) {
			failed = s
			cancel()
		}
		return o, err
	}}
	r, err := NewSearch(p, runner, Options{Budget: 1000}).Do(ctx)
	if err != nil || len(r.Findings) == 0 {
		t.Fatalf("want a finding, got %v, %v", r, err)
	}
	last := r.Findings[len(r.Findings)-1]
	if diff := cmp.Diff(failed, last.Schedule); diff != "" || len(last.Why) == 0 || strings.Contains(strings.Join(last.Why, "\n"), "needs a delay") {
		t.Errorf("(-failed +found)\n%s%q", diff, last.Why)
	}
	if len(last.Notes) != 1 || !strings.Contains(last.Notes[0], "before this failure was shrunk") || r.New() == 0 {
		t.Errorf("want a new finding that says that it is not shrunk, got the notes %q and %d new findings", last.Notes, r.New())
	}
}

// A "sometimes" condition is reported as never reached unless it was true in a run of some shard.
func TestNeverReached(t *testing.T) {
	r := searched(t, "none", Options{Budget: 1, Depth: 1})
	if diff := cmp.Diff([]string{"page-comes-first"}, r.Coverage.NeverReached); diff != "" {
		t.Errorf("never reached (-want +got):\n%s", diff)
	}
	table := finding.Summarize([]*finding.Report{r}).RenderAll(render.Layout{Verbose: true})
	if want := "conditions that were never true: page-comes-first"; !strings.Contains(table, want) {
		t.Errorf("%q is not in\n%s", want, table)
	}
	reached := *r
	reached.Coverage.Judged, reached.Shards, reached.Of = []string{"page-comes-first"}, []int{2}, 2
	r.Of = 2
	merged, err := finding.Merge([]*finding.Report{r, &reached})
	if err != nil || len(merged[0].Coverage.NeverReached) > 0 {
		t.Errorf("one shard reached it: %q, error %v", merged[0].Coverage.NeverReached, err)
	}
}
