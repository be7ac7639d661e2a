package faults

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

func TestPairs(t *testing.T) {
	const written = 1
	of := func(name string, at, rejoins int, order uint64) single {
		return single{Fault: engine.Fault{Point: name, Effect: fault.Reset(true)}, at: at, rejoins: rejoins, order: order}
	}
	red := of("a", 0, 9, 2)
	red.red = true
	cuts := of("a", 0, 9, 2)
	cuts.lacks = []int{4, 5}
	tests := []struct {
		name    string
		singles []single
		want    [][2]string
		same    int
		apart   int
	}{
		{"two that overlap", []single{of("a", 0, 9, 2), of("b", 5, 9, 3)}, [][2]string{{"a", "b"}}, 0, 0},
		{"one is over before the other's turn", []single{of("a", 0, 4, 2), of("b", 5, 9, 3)}, nil, 0, 1},
		{"the other way round", []single{of("b", 5, 9, 3), of("a", 0, 5, 2)}, nil, 0, 1},
		{"one changes nothing", []single{of("a", 0, 0, written), of("b", 5, 9, 3)}, nil, 1, 0},
		{"both do the same", []single{of("a", 0, 9, 2), of("b", 5, 9, 2)}, nil, 1, 0},
		{"one fails by itself", []single{red, of("b", 5, 9, 3)}, nil, 1, 0},
		{"one takes the other's decision away", []single{of("b", 5, 9, 3), cuts}, nil, 0, 0},
		{"one takes other decisions away", []single{cuts, of("b", 6, 9, 3)}, [][2]string{{"a", "b"}}, 0, 0},
		{"of one decision", []single{of("a", 0, 9, 2), of("a", 0, 9, 3)}, nil, 0, 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got := pairsOf(test.singles, written)
			var names [][2]string
			for _, p := range got.kept {
				names = append(names, [2]string{p.a.Point, p.b.Point})
			}
			if diff := cmp.Diff(test.want, names); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			if sum := got.sameOrder + got.independent + got.exclusive + len(got.kept); sum != 1 {
				t.Errorf("want the pair counted once, found it %d times", sum)
			}
			if got.sameOrder != test.same || got.independent != test.apart {
				t.Errorf("%d of the same order and %d independent, want %d and %d", got.sameOrder, got.independent, test.same, test.apart)
			}
		})
	}
}

// A pair of faults comes early if its faults come early in the order of single faults.
func TestFirst(t *testing.T) {
	var singles []single
	for i := range 5 {
		singles = append(singles, single{Fault: engine.Fault{Point: string(rune('a' + i))}, at: i, rejoins: 9, order: uint64(2 + i)})
	}
	all := pairsOf(singles, 1)
	for n, want := range map[int]string{0: "", 4: "ab ac ad bc ", 99: "ab ac ad bc ae bd be cd ce de "} {
		got := ""
		for _, s := range all.first(n) {
			got += s[0].Point + s[1].Point + " "
		}
		if got != want {
			t.Errorf("the first %d pairs: got %s, want %s", n, got, want)
		}
	}
}
