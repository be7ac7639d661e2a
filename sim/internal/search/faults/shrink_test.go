package faults

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// Given a failure that needs certain faults with minimum delays, Shrink returns a failing schedule
// that has no removable fault and is no larger than its input.
func TestShrinkProperties(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := schedules.Draw(t, "schedule")
		needed := map[string]time.Duration{}
		for _, p := range s {
			if rapid.Bool().Draw(t, "needed") {
				needed[p.Point] = p.Delay
				if p.Delay > 0 {
					needed[p.Point] = time.Duration(rapid.Int64Range(0, int64(p.Delay)).Draw(t, "least"))
				}
			}
		}
		asked := map[string]int{}
		fails := func(s fault.Schedule) bool {
			asked[Identify(s)]++
			met := 0
			for _, p := range s {
				if least, ok := needed[p.Point]; ok && (p.Delay >= least) {
					met++
				}
			}
			return met == len(needed)
		}
		small := Shrink(s, fails)
		if !fails(small) {
			t.Fatalf("%v does not fail", small)
		}
		if len(small) != len(needed) {
			t.Fatalf("%d faults are left, %d are needed", len(small), len(needed))
		}
		for i := range small {
			before := s[slices.IndexFunc(s, func(p engine.Fault) bool { return p.Point == small[i].Point })]
			if before != small[i] && !isSimpler(small[i], before) {
				t.Fatalf("%v became %v", before, small[i])
			}
		}
		for id, n := range asked {
			if n > 2 { // a schedule may be evaluated once by Shrink and once by this test
				t.Fatalf("asked %d times for %q", n, id)
			}
		}
		if diff := cmp.Diff(small, Shrink(s, fails)); diff != "" {
			t.Fatalf("a second time it is another (-first +second):\n%s", diff)
		}
	})
}

// isSimpler reports whether shrinking can turn one fault into another in one or two steps.
func isSimpler(to, from engine.Fault) bool {
	return slices.ContainsFunc(slices.Concat(fault.Simpler(from)...), func(f engine.Fault) bool {
		return f == to || slices.Contains(slices.Concat(fault.Simpler(f)...), to)
	})
}

var schedules = rapid.Custom(func(t *rapid.T) fault.Schedule {
	var s fault.Schedule
	for i := range rapid.IntRange(0, 12).Draw(t, "n") {
		p := engine.Fault{Point: fmt.Sprintf("c: deliver Pod d/p MODIFIED #%d", i+1)}
		switch rapid.IntRange(0, 3).Draw(t, "kind") {
		case 0:
			p.Effect = fault.Status(rapid.IntRange(400, 503).Draw(t, "status"))
		case 1:
			p.Effect = fault.Crash{When: fault.After, Restart: time.Second}
		default:
			p.Delay = rapid.SampledFrom([]time.Duration{20 * time.Millisecond, time.Minute, 400 * time.Second}).Draw(t, "delay")
		}
		s = append(s, p)
	}
	return s
})

func TestShrink(t *testing.T) {
	late := func(n int, d time.Duration) engine.Fault {
		return engine.Fault{Point: fmt.Sprintf("c: get Pod d/p #%d", n), Delay: d}
	}
	tests := []struct {
		name  string
		fails func(fault.Schedule) bool
		want  fault.Schedule
	}{
		{"whatever happens", func(fault.Schedule) bool { return true }, nil},
		{"one of them, late enough", func(s fault.Schedule) bool {
			return slices.ContainsFunc(s, func(p engine.Fault) bool {
				return p.Delay >= 300*time.Millisecond && p.Point[len(p.Point)-1] == '2'
			})
		}, fault.Schedule{late(2, 500*time.Millisecond)}},
		{"two of them", func(s fault.Schedule) bool { return len(s) >= 2 }, fault.Schedule{late(4, 5*time.Millisecond), {Point: late(5, 0).Point, Delay: 5 * time.Millisecond}}},
		{"only as it is", func(s fault.Schedule) bool {
			return slices.ContainsFunc(s, func(p engine.Fault) bool { _, crash := p.Effect.(fault.Crash); return crash })
		}, fault.Schedule{{Point: late(5, 0).Point, Effect: fault.Crash{When: fault.Before, Restart: time.Second}}}},
	}
	all := fault.Schedule{late(1, time.Second), late(2, time.Minute), late(3, time.Second), late(4, time.Second), {Point: late(5, 0).Point, Effect: fault.Crash{When: fault.Before, Restart: time.Second}}}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got := Shrink(all, test.fails)
			if len(got) == 0 && len(test.want) == 0 {
				return
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

// Shrinking does not confuse a lost response with a reset connection.
func TestShrinkTellsEffectsApart(t *testing.T) {
	lost := fault.Schedule{{Point: "a", Effect: fault.Lost(true)}}
	small := Shrink(lost, func(s fault.Schedule) bool { return len(s) == 1 && s[0] == lost[0] })
	if diff := cmp.Diff(lost, small); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
