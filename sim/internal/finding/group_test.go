package finding

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// causeOf returns the finding of one cause of a mistake.
func causeOf(mistake, write string, first int) Finding {
	c := cause.Cause{Check: "ready", Difference: &cause.WriteDifference{Write: write}}
	return Finding{ID: mistake, Cause: c, FormerIDs: []string{c.ID()}, First: first, Runs: 1, Narrative: []string{write + " fails"}, mistakeIDs: []string{mistake}}
}

func TestCausesOfOneMistakeAreOneFindingInAnyShards(t *testing.T) {
	create, update, other := causeOf("m", "create", 1), causeOf("m", "update", 2), causeOf("n", "delete", 3)
	baseline := []Known{{ID: update.Cause.ID(), Scenario: "s"}}
	report := func(shard, of int, findings ...Finding) *Report {
		return &Report{Scenario: "s", Shards: []int{shard}, Of: of, Findings: findings}
	}
	twice := update
	twice.Runs = 2
	whole := report(1, 1, create, twice, other)
	whole.GroupByID()
	whole.Compare(baseline)
	if f := whole.Findings[0]; len(whole.Findings) != 2 || whole.New() != 1 || f.Runs != 3 || len(f.FormerIDs) != 2 || len(f.Also) != 1 || len(whole.Gone) > 0 {
		t.Fatalf("want a known finding with two causes, and a new one, got %+v", whole)
	}

	shards := []*Report{report(1, 2, update), report(2, 2, create, other, causeOf("m", "update", 5))}
	for _, r := range shards {
		r.Compare(baseline)
	}
	merged, err := Merge(shards)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(whole.Findings, merged[0].Findings, cmpopts.IgnoreUnexported(Finding{})); diff != "" {
		t.Errorf("(-whole +merged):\n%s", diff)
	}
}
