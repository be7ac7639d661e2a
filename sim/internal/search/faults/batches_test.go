package faults

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// Each schedule delays all events of one kind for the process under test, and nothing else.
func TestLateCaches(t *testing.T) {
	p := player(t, "none")
	all := p.generator().lateCaches(nil)
	kinds := map[string]bool{}
	for _, s := range all {
		kind := threadOf(p.reference.steps[p.reference.index[s[0].Point]].Point)
		if kinds[kind] {
			t.Errorf("%s is there twice", kind)
		}
		kinds[kind] = true
		for _, f := range s {
			point := p.reference.steps[p.reference.index[f.Point]].Point
			if threadOf(point) != kind || !p.underTest[point.Process] || point.Verb != engine.VerbDeliver || f.Delay != cacheLag || f.Effect != nil {
				t.Errorf("%s: found %s", kind, cause.DescribeFault(f))
			}
		}
	}
	if len(kinds) < 2 {
		t.Errorf("want the caches of several kinds, got %v", kinds)
	}
	if diff := cmp.Diff(all, p.generator().lateCaches(nil)); diff != "" {
		t.Errorf("they differ from call to call:\n%s", diff)
	}
}

// Only the first attempt of each write fails, and only after the first timeline event. One schedule
// fails few enough writes that the queue's back-off stays short.
func TestFailedWrites(t *testing.T) {
	p := player(t, "none")
	all := p.generator().failedWrites(nil)
	sorts := map[string]int{}
	for _, s := range all {
		sorts[fault.Text(s[0])]++
		for _, f := range s {
			step := p.reference.steps[p.reference.index[f.Point]]
			if len(s) > maxFailedWrites || f.Effect != s[0].Effect || !engine.IsWrite(step.Point.Verb) || step.Point.Process != "web-controller" || step.At < time.Second {
				t.Errorf("found %s among %d", cause.DescribeFault(f), len(s))
			}
		}
	}
	if len(sorts) != 2 {
		t.Errorf("want writes that are refused, and those whose reply is lost, got %v", sorts)
	}
	if diff := cmp.Diff(len(all)+len(p.generator().lateCaches(nil))+len(p.generator().lastWrites(nil, fault.ConcurrentWrite(true), "update")), len(p.generator().batches(nil))); diff != "" {
		t.Errorf("some are left out, or there twice:\n%s", diff)
	}
}

// If a run fails when all events of a watch are delayed, the search reduces the schedule to the one
// delayed event that matters, before it tries any single fault.
func TestLateCacheIsNarrowed(t *testing.T) {
	r := searched(t, "none", Options{Budget: 8})
	if r.Schedules.Together == 0 || len(r.Findings) == 0 {
		t.Fatalf("want a finding, got %+v", r.Schedules)
	}
	f := r.Findings[0]
	if f.First > r.Schedules.Together || len(f.Schedule) != 1 || !strings.Contains(f.Schedule[0].Point, "deliver") {
		t.Errorf("of %d late caches, number %d was found with %v", r.Schedules.Together, f.First, f.Narrative)
	}
}
