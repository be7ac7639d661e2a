package directed

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestScenariosWithTheRarestWordsOfTheReportComeFirst(t *testing.T) {
	texts := []string{"A Secret is deleted.", "A pod is evicted.", "Two pods are evicted.", "kind: SpareGear"}
	if diff := cmp.Diff([]int{3, 1, 2, 0}, mustGoal(t, started, failed).ByResemblance(texts)); diff != "" {
		t.Error(diff)
	}
}
