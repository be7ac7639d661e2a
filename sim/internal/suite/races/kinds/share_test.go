package kinds

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

func TestAShareIsSpreadOverItsCycle(t *testing.T) {
	for _, c := range []struct {
		share  RoundShare
		length int
		want   []int
	}{
		{RoundShare{}, 8, nil},
		{RoundShare{Weight: 4, First: 1}, 8, []int{1, 3, 5, 7}},
		{RoundShare{Weight: 2, First: 1}, 21, []int{1, 11}},
		{RoundShare{Weight: 1, First: -1}, 21, []int{20}},
	} {
		var got []int
		for position := range c.length {
			if c.share.Has(position, c.length) {
				got = append(got, position)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v of %d rounds: expected %v, found %v", c.share, c.length, c.want, got)
		}
	}
}

// A row whose rounds all belong to later rows would wait until those have no trials left.
func TestEveryKindHasARoundOfItsOwnInEveryPhase(t *testing.T) {
	for _, phase := range []SearchPhase{Early, Late, NoRequests} {
		owners := make([]int, planning.ChanceInterval)
		for position := 1; position < len(owners); position++ {
			for i, row := range All {
				if row.Shares[phase].Has(position, len(owners)) {
					owners[position] = i
				}
			}
		}
		for i, row := range All {
			if !slices.Contains(owners, i) {
				t.Errorf("phase %d: expected a round for %s, found none: give its share a position that no later row has", phase, row.Name())
			}
		}
	}
}
