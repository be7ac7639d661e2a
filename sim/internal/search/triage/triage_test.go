package triage

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCommandNamesTheBudgetThatATimedSearchHasReached(t *testing.T) {
	timed := Command{Start: "try", End: " -- -v", LeastBudget: 30, DefaultBudget: 200}
	got := []string{timed.text(1), timed.text(200), timed.text(400), Command{Start: "try", End: " -- -v"}.text(400)}
	if diff := cmp.Diff([]string{"try --budget 30 -- -v", "try -- -v", "try --budget 400 -- -v", "try -- -v"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
