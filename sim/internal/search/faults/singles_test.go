package faults

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Each single fault appears once, the list is deterministic, and simulated cluster components are
// only delayed.
func TestSingleFaults(t *testing.T) {
	p := player(t, "none")
	all := p.generator().singleFaults(nil)
	seen, kinds := map[engine.Fault]bool{}, map[string]int{}
	for _, f := range all {
		if seen[f] {
			t.Errorf("twice: %s", cause.DescribeFault(f))
		}
		seen[f] = true
		process, _, _ := strings.Cut(f.Point, ": ")
		kinds[fmt.Sprintf("%s %T", process, f.Effect)]++
	}
	want := []string{
		"kube-scheduler <nil>", "kubelet <nil>", "user <nil>", "user fault.Repeat",
		"web-controller <nil>", "web-controller fault.Break", "web-controller fault.Clock", "web-controller fault.ConcurrentWrite",
		"web-controller fault.Crash", "web-controller fault.InFlight", "web-controller fault.Lost", "web-controller fault.Outage",
		"web-controller fault.Pause", "web-controller fault.Reset", "web-controller fault.Status", "web-controller fault.Throttle",
		"web-controller fault.Unavailable",
	}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(kinds))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if diff := cmp.Diff(all, p.generator().singleFaults(nil)); diff != "" {
		t.Errorf("the choices differ from call to call:\n%s", diff)
	}
}

// Even free timeline events keep their order on one object. A ConfigMap is created at 1.1 s and edited at 5
// s, so a delayed or repeated creation must come before the edit.
func TestUserActionsKeepTheirOrder(t *testing.T) {
	latest, repeats := map[string]time.Duration{}, map[string]int{}
	loaded, _ := open(t)
	p, err := NewPlayer(t, Setting{Scenario: loaded, Variant: "none", Seed: 1, Reorders: true, Subjects: []run.RunnableController{web}})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range p.generator().singleFaults(nil) {
		latest[f.Point] = max(latest[f.Point], f.Delay)
		if _, again := f.Effect.(fault.Repeat); again {
			repeats[f.Point]++
		}
	}
	const published, edited = "user: apply ConfigMap default/a #1", "user: apply ConfigMap default/a #2"
	if latest[published] < 3800*time.Millisecond {
		t.Errorf("want an edit that comes at once, found the page at most %s late, which is edited 3.9s later", latest[published])
	}
	if latest[published] < time.Second || latest[published] >= 3900*time.Millisecond || latest[edited] < time.Minute {
		t.Errorf("the page is late by up to %s, the edit by up to %s", latest[published], latest[edited])
	}
	if repeats[published] != 1 || repeats[edited] != 2 {
		t.Errorf("the page is published again at %d moments, and edited again at %d", repeats[published], repeats[edited])
	}
}

func TestPCT(t *testing.T) {
	p := player(t, "none")
	c := p.generator().pct(3, 0, nil)
	if c.Threads < 5 || c.Decisions < 20 {
		t.Fatalf("%d threads and %d decisions", c.Threads, c.Decisions)
	}
	k := float64(c.Decisions)
	if want := 1 / (float64(c.Threads) * k * k); c.Probability < want*0.999 || c.Probability > want*1.001 {
		t.Errorf("probability %g, want %g", c.Probability, want)
	}
	if diff := cmp.Diff(c.schedule(1, 5), c.schedule(1, 5)); diff != "" {
		t.Errorf("one number, two schedules:\n%s", diff)
	}
	if cmp.Equal(c.schedule(1, 5), c.schedule(1, 6)) || cmp.Equal(c.schedule(1, 5), c.schedule(2, 5)) {
		t.Error("another number or seed gives the same schedule")
	}
	if o := p.PlayOne(c.schedule(1, 5)); o.Status != "" {
		t.Errorf("status %q: %s", o.Status, o.Detail)
	}
}

// Options.Longest caps the delays of watches and requests, but not those of timeline events.
func TestLongest(t *testing.T) {
	p := player(t, "none")
	s := NewSearch(p, nil, Options{Longest: 20 * time.Second})
	late := map[bool]time.Duration{}
	for _, f := range s.capDelays(p.generator().singleFaults(nil)) {
		users := strings.HasPrefix(f.Point, "user:")
		late[users] = max(late[users], f.Delay)
	}
	if late[false] != 20*time.Second || late[true] < time.Minute {
		t.Errorf("want nothing later than 20s but the user, found %v and %v", late[false], late[true])
	}
	for i := range uint64(20) {
		for _, f := range s.pct.schedule(1, i) {
			if f.Delay > 21*time.Second {
				t.Errorf("schedule %d: want nothing later, found %s", i, cause.DescribeFault(f))
			}
		}
	}
}

// At any depth, the number of PCT schedules stays within the budget, and within the expected number
// for that depth.
func TestPCTStaysWithinTheBudget(t *testing.T) {
	tests := []struct {
		name  string
		depth int
		want  int
	}{
		{"one thread goes first", 1, 19},
		{"two decisions", 2, 500},
		{"more than an int holds", 10, 500},
		{"more than a float holds", 200, 500},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := pctPlan{PCT: finding.PCT{Threads: 19, Decisions: 208, Depth: test.depth, Probability: 1 / (19 * math.Pow(208, float64(test.depth-1)))}}
			if got := c.within(500); got != test.want {
				t.Errorf("%d schedules, want %d", got, test.want)
			}
		})
	}
}
