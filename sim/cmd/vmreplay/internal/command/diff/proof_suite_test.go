package diff

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

func TestOnlyARaceThatEndsProvesTheFixOfASuite(t *testing.T) {
	type both struct{ base, here similar.ReplayStatus }
	want := map[both]outcome{
		{similar.Fails, similar.Passes}:        proven,
		{similar.FailsNearby, similar.Passes}:  proven,
		{similar.Fails, similar.FailsNearby}:   redNearby,
		{similar.Fails, similar.Fails}:         redOnBoth,
		{similar.Fails, similar.FailsAnyway}:   redOnBoth,
		{similar.Fails, similar.Untested}:      notExercisedHere,
		{similar.Fails, similar.Inconclusive}:  noVerdict,
		{similar.Inconclusive, similar.Passes}: noVerdict,
		{similar.Passes, similar.Passes}:       greenOnBoth,
		{similar.Passes, similar.Fails}:        inverted,
		{similar.Absent, similar.Passes}:       notExercised,
		{similar.FailsAnyway, similar.Passes}:  notExercised,
	}
	for base := range similar.Passes + 1 {
		for here := range similar.Passes + 1 {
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
