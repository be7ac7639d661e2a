package campaign

import (
	"fmt"
	"slices"
	"testing"
)

func TestEveryPartOfASearchHasOneShard(t *testing.T) {
	const scenarios = 3
	for count := 1; count <= 8; count++ {
		var shards []*Division
		for index := 1; index <= count; index++ {
			d := NewDivision(index, count)
			for scenario := range scenarios {
				d.Deal(fmt.Sprint(scenario))
			}
			shards = append(shards, d)
		}
		for _, budget := range []int{QuickBudget, DefaultBudget} {
			load := make([]int, count)
			for scenario := range scenarios {
				var parts, counts []int
				for i, d := range shards {
					if part, of := d.part(fmt.Sprint(scenario), budget); part > 0 {
						parts, counts, load[i] = append(parts, part), append(counts, of), load[i]+1
					}
				}
				for i := range max(len(parts), 1) {
					if len(parts) == 0 || parts[i] != i+1 || counts[i] != len(parts) {
						t.Fatalf("%d shards, budget %d, scenario %d: want each part once, got %v of %v", count, budget, scenario, parts, counts)
					}
				}
			}
			if slices.Max(load)-slices.Min(load) > 1 || budget > QuickBudget && slices.Min(load) == 0 {
				t.Errorf("%d shards, budget %d: want an even load, got %v", count, budget, load)
			}
		}
	}
}
