package loop

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

func TestThePlacesOfHistoriesListEveryPriorityInItsOrder(t *testing.T) {
	want := action.Uncounted
	for _, row := range historyPlaces {
		if row.priority != want {
			t.Fatalf("got the priority %d where history.Priority has %d: give both lists the same order", row.priority, want)
		}
		want++
	}
	if want != action.Chains+1 {
		t.Errorf("the list ends before the priority %d, want it to end with history.Chains", want)
	}
}
