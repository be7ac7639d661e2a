package campaign

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

func TestEndDependsOnTimingOnlyIfAReferenceStaysDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		h    workload.History
		want bool
	}{
		"deleted":                {workload.Sequence(workload.DeleteReference{}), true},
		"deleted before another": {workload.Sequence(workload.Recreate{}, workload.DeleteReference{}, workload.Restart{}), true},
		"restored":               {workload.Sequence(workload.DeleteReference{Restored: true}), false},
		"the object is deleted":  {workload.Sequence(workload.Delete{}), false},
	} {
		if got := endDependsOnTiming(test.h); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
