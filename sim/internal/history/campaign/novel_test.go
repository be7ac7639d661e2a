package campaign

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

func TestEndDependsOnTimingOnlyIfAReferenceStaysDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		h    action.History
		want bool
	}{
		"deleted":                {action.Sequence(action.DeleteInput{}), true},
		"deleted before another": {action.Sequence(action.Recreate{}, action.DeleteInput{}, action.Restart{}), true},
		"restored":               {action.Sequence(action.DeleteInput{Restored: true}), false},
		"the object is deleted":  {action.Sequence(action.Delete{}), false},
	} {
		if got := endDependsOnTiming(test.h); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
