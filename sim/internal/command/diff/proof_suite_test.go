package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
)

func TestOnlyARaceThatEndsProvesTheFixOfASuite(t *testing.T) {
	type both struct{ base, here nearby.ReplayStatus }
	want := map[both]outcome{
		{nearby.Fails, nearby.Passes}:        proven,
		{nearby.FailsNearby, nearby.Passes}:  proven,
		{nearby.Fails, nearby.FailsNearby}:   redNearby,
		{nearby.Fails, nearby.Fails}:         redOnBoth,
		{nearby.Fails, nearby.FailsAnyway}:   redOnBoth,
		{nearby.Fails, nearby.Untested}:      notExercisedHere,
		{nearby.Fails, nearby.Inconclusive}:  noVerdict,
		{nearby.Inconclusive, nearby.Passes}: noVerdict,
		{nearby.Passes, nearby.Passes}:       greenOnBoth,
		{nearby.Passes, nearby.Fails}:        inverted,
		{nearby.Absent, nearby.Passes}:       notExercised,
		{nearby.FailsAnyway, nearby.Passes}:  notExercised,
	}
	for base := range nearby.Passes + 1 {
		for here := range nearby.Passes + 1 {
			got := judgeReplays(base, here)
			listed, isListed := want[both{base, here}]
			if isListed && got != listed {
				t.Errorf("%d on the base and %d here: want %s, got %s", base, here, listed, got)
			}
			if !isListed && got == proven {
				t.Errorf("%d on the base and %d here prove a fix", base, here)
			}
		}
	}
}
