package faults

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A sketch builds a reference run of the process "ctl".
type sketch struct {
	steps []engine.Step
	notes []engine.Note
}

// content is a revision of which only the content matters.
type content map[string]any

func (content) Ref() engine.Ref           { return engine.Ref{} }
func (content) Version() uint64           { return 0 }
func (c content) Content() map[string]any { return c }

func (b *sketch) add(ms int, process, verb, kind, detail string) string {
	s := engine.Step{At: time.Duration(ms) * time.Millisecond, Point: engine.Point{Process: process, Verb: verb, Kind: kind, Object: "default/a", Detail: detail, N: 1}, Outcome: "200"}
	for i := range b.steps {
		if b.steps[i].Point.Name() == s.Point.Name() {
			s.Point.N++
		}
	}
	b.steps = append(b.steps, s)
	return s.Point.String()
}

func (b *sketch) request(ms int, verb, kind string) string { return b.add(ms, "ctl", verb, kind, "") }

func (b *sketch) write(ms int, process, kind string) string {
	point := b.add(ms, process, "update", kind, "")
	b.steps[len(b.steps)-1].Changes = []engine.Change{{Ref: engine.Ref{Kind: kind}, After: content{}}}
	return point
}

// event adds a watch event and the reconcile that it causes.
func (b *sketch) event(ms int, kind string) string {
	defer b.queue(ms, protocol.QueueGet)
	return b.add(ms, "ctl", engine.VerbDeliver, kind, engine.Modified)
}

func (b *sketch) deletion(ms int, kind string, metadata map[string]any) string {
	point := b.add(ms, "ctl", engine.VerbDeliver, kind, engine.Deleted)
	b.steps[len(b.steps)-1].Revision = content{"metadata": metadata}
	return point
}

func (b *sketch) queue(ms int, op string) {
	b.notes = append(b.notes, engine.Note{At: time.Duration(ms) * time.Millisecond, Process: "ctl", Op: op, After: len(b.steps)})
}

// reasons ranks faults, and returns the redundancy of each in the given order.
func (b *sketch) reasons(faults fault.Schedule, shared time.Duration) (all []redundancy) {
	p := &Player{
		Setting: Setting{Scenario: &run.LoadedScenario{Scenario: &scenario.Scenario{Until: 5 * time.Minute}}}, underTest: map[string]bool{"ctl": true},
		reference: referenceRun{steps: b.steps, notes: b.notes, index: map[string]int{}},
	}
	for i := range b.steps {
		p.reference.index[b.steps[i].Point.String()] = i
	}
	r := p.rank(faults, shared)
	for _, f := range faults {
		all = append(all, r.why[slices.Index(r.faults, f)])
	}
	return all
}

func delayed(point string, d time.Duration) engine.Fault { return engine.Fault{Point: point, Delay: d} }

func affected(point string, e engine.Effect) engine.Fault {
	return engine.Fault{Point: point, Effect: e}
}

var redundancyCases = []struct {
	name   string
	shared time.Duration
	build  func(*sketch) fault.Schedule
	want   []redundancy
}{
	{"a shared prefix, but not what lasts beyond it", 2 * time.Minute, func(b *sketch) fault.Schedule {
		start, user, first := b.add(0, "ctl", engine.VerbStart, "", ""), b.write(30_000, engine.User, "App"), b.write(30_005, "ctl", "Pod")
		b.write(80_000, "kubelet", "Pod")
		b.write(120_000, engine.User, "App")
		return fault.Schedule{
			affected(first, fault.Status(500)), delayed(user, time.Second), delayed(user, 40*time.Second), delayed(first, time.Minute),
			affected(start, fault.Status(500)), affected(b.write(120_005, "ctl", "Pod"), fault.Status(500)),
		}
	}, []redundancy{sharedPrefix, sharedPrefix, needed, needed, needed, needed}},
	{"an event is unread until another watch has one", 0, func(b *sketch) fault.Schedule {
		pod := b.event(1000, "Pod")
		b.event(1500, "Pod")
		b.event(9000, "App")
		return fault.Schedule{delayed(pod, time.Second), delayed(pod, 20*time.Second), affected(pod, fault.Gone)}
	}, []redundancy{unreadEvent, needed, needed}},
	{"a request or a requeue may read an event", 0, func(b *sketch) fault.Schedule {
		first := b.event(1000, "Pod")
		b.request(1001, "get", "Pod")
		second := b.event(60_000, "Pod")
		b.queue(60_500, protocol.QueueGet)
		return fault.Schedule{delayed(first, time.Second), delayed(second, time.Second)}
	}, []redundancy{needed, needed}},
	{"a process without a known queue may read at any time", 0, func(b *sketch) fault.Schedule {
		return fault.Schedule{delayed(b.add(1000, "ctl", engine.VerbDeliver, "Pod", engine.Modified), time.Second)}
	}, []redundancy{needed}},
	{"a write that changes nothing", 0, func(b *sketch) (all fault.Schedule) {
		for _, point := range []string{b.request(1000, "update", "Pod"), b.write(5000, "ctl", "App")} {
			all = append(all, affected(point, fault.Reset(true)), affected(point, fault.Lost(true)),
				affected(point, fault.Crash{When: fault.Before}), affected(point, fault.Crash{When: fault.After}))
		}
		return all
	}, []redundancy{needed, noOpWrite, needed, noOpWrite, needed, needed, needed, needed}},
	{"crashes between the same two changes", 0, func(b *sketch) fault.Schedule {
		first, second := b.write(1000, "ctl", "Pod"), b.write(1001, "ctl", "Service")
		b.write(1002, "kubelet", "Pod")
		return fault.Schedule{
			affected(second, fault.Crash{When: fault.Before}), affected(first, fault.Crash{When: fault.After}),
			affected(second, fault.Crash{When: fault.After}), affected(b.write(1003, "ctl", "App"), fault.Crash{When: fault.Before}),
		}
	}, []redundancy{needed, sameState, needed, needed}},
	{"a reconcile that repeats while nothing changes", 0, func(b *sketch) (all fault.Schedule) {
		for _, ms := range []int{10_000, 10_001, 70_000, 70_001, 130_000} {
			all = append(all, affected(b.request(ms, "get", "Pod"), fault.Status(500)))
		}
		b.write(135_000, "kubelet", "Pod")
		return append(all, affected(b.request(190_000, "get", "Pod"), fault.Status(500)))
	}, []redundancy{needed, needed, sameState, sameState, needed, needed}},
	{"short delays of the user in an idle cluster, unless a requeue is pending", 0, func(b *sketch) fault.Schedule {
		first := b.write(30_000, engine.User, "App")
		b.queue(30_001, protocol.QueueAddAfter)
		second := b.write(120_000, engine.User, "App")
		return fault.Schedule{
			delayed(first, time.Second), delayed(first, time.Millisecond), delayed(first, time.Minute), delayed(second, time.Second), delayed(second, time.Millisecond),
		}
	}, []redundancy{needed, sameState, needed, needed, needed}},
	{"long delays of an owner's deletion", 0, func(b *sketch) fault.Schedule {
		owner := b.deletion(1000, "App", map[string]any{"uid": "a"})
		child := b.deletion(1005, "Pod", map[string]any{"uid": "b", "ownerReferences": []any{map[string]any{"uid": "a"}}})
		return fault.Schedule{delayed(owner, time.Second), delayed(owner, time.Minute), delayed(child, time.Second), delayed(child, time.Minute)}
	}, []redundancy{needed, sameState, needed, needed}},
}

func TestRedundancy(t *testing.T) {
	for _, c := range redundancyCases {
		t.Run(c.name, func(t *testing.T) {
			var b sketch
			faults := c.build(&b)
			if diff := cmp.Diff(c.want, b.reasons(faults, c.shared)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// No redundant fault fails for a cause that the needed ones miss.
func TestRedundantFaultsFindNothingNew(t *testing.T) {
	p := player(t, "none")
	r := p.rank(p.generator().singleFaults(nil), 0)
	causes := map[string]bool{}
	for i, f := range r.faults {
		if !p.underTest[f.Process()] && i < r.needed {
			continue
		}
		switch o := p.PlayOne(fault.Schedule{f}); {
		case !o.Red:
		case i < r.needed:
			causes[o.Cause.ID()] = true
		case !causes[o.Cause.ID()]:
			t.Errorf("only the redundant fault %+v fails for %s", f, o.Cause)
		}
	}
	if len(causes) == 0 || r.needed == len(r.faults) {
		t.Errorf("want failures and redundant faults, got %d causes, and %d of %d faults needed", len(causes), r.needed, len(r.faults))
	}
}

// A search begins after a shared prefix, and counts what it leaves out. With a large budget it leaves out nothing.
func TestSharedPrefix(t *testing.T) {
	p := playerFor(t, scenarioFile(t, twoPagesApart), "all", web)
	search := func(budget int) (played []fault.Schedule, r *finding.Report) {
		r, err := NewSearch(p, WorkerSet{func(s fault.Schedule) (*ScheduleOutcome, error) {
			played = append(played, s)
			return &ScheduleOutcome{}, nil
		}}, Options{Budget: budget, Shared: 2 * time.Minute, Longest: 20 * time.Second}).Do(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		return played, r
	}
	played, r := search(12)
	for _, f := range slices.Concat(played...) {
		if s := p.reference.steps[p.reference.index[f.Point]]; s.At < 2*time.Minute && s.Point.Process != engine.User {
			t.Errorf("%s is in the prefix", f.Point)
		}
	}
	if r.Skipped.Shared == 0 || r.Skipped.Total()+r.Schedules.Singles > r.Skipped.Of {
		t.Errorf("want some of the faults that did not run skipped as shared, got %+v and %+v", r.Skipped, r.Schedules)
	}
	if _, r = search(10 * r.Skipped.Of); r.Skipped.Total() != 0 || r.Schedules.Singles != r.Skipped.Of {
		t.Errorf("want every single fault tried, got %+v and %+v", r.Skipped, r.Schedules)
	}
}

const twoPagesApart = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: story}
description: Two pages are published, two minutes apart.
given:
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: default}}
    - {apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default}, spec: {containers: [{name: web, image: web}]}}
    - {apiVersion: v1, kind: Pod, metadata: {name: b, namespace: default}, spec: {containers: [{name: web, image: web}]}}
controllers:
  - {name: web-controller, type: tree}
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}}
  - {at: 2m, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: b, namespace: default}}}
until: 3m
expect:
  - {name: is-served, eventually: 'pod("default/b").?metadata.?labels.?page.hasValue()', within: 3m}
`

// A second search counts the runs of the first one's findings, but neither shrinks nor announces them again.
func TestCarryover(t *testing.T) {
	announced := 0
	o := Options{Budget: 30, Found: func(*finding.Finding) { announced++ }}
	want := searched(t, "none", o)
	announced, o.Carryover, o.BatchesOnly = 0, &Carryover{}, true
	if c := searched(t, "none", o).Schedules; announced == 0 || c.Total() != 1+want.Schedules.Together {
		t.Fatalf("want a finding from the batches alone, got %d from %+v", announced, c)
	}
	o.BatchesOnly = false
	got := searched(t, "none", o)
	if announced != len(want.Findings) || len(got.Findings) != announced {
		t.Fatalf("want %d findings, each announced once, got %d and %d announcements", len(want.Findings), len(got.Findings), announced)
	}
	for i := range want.Findings {
		if w, g := &want.Findings[i], &got.Findings[i]; w.ID != g.ID || w.Runs != g.Runs || originOf(w).hash != originOf(g).hash {
			t.Errorf("want %s in %d runs with hash %x, got %s in %d with %x", w.ID, w.Runs, originOf(w).hash, g.ID, g.Runs, originOf(g).hash)
		}
	}
}
