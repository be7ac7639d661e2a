package loop

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

func TestThePlacesOfHistoriesListEveryPriorityInItsOrder(t *testing.T) {
	want := history.Uncounted
	for _, row := range historyPlaces {
		if row.priority != want {
			t.Fatalf("got the priority %d where history.Priority has %d: give both lists the same order", row.priority, want)
		}
		want++
	}
	if want != history.Chains+1 {
		t.Errorf("the list ends before the priority %d, want it to end with history.Chains", want)
	}
}
