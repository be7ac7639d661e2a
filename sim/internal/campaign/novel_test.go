package campaign

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

func TestEndDependsOnTimingOnlyIfAReferenceStaysDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		h    history.History
		want bool
	}{
		"deleted":                {history.Sequence(history.DeleteInput{}), true},
		"deleted before another": {history.Sequence(history.Recreate{}, history.DeleteInput{}, history.Restart{}), true},
		"restored":               {history.Sequence(history.DeleteInput{Restored: true}), false},
		"the object is deleted":  {history.Sequence(history.Delete{}), false},
	} {
		if got := endDependsOnTiming(test.h); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
