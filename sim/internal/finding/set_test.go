package finding

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// failureOf returns a failure of the mistake m. It has a fault unless write is "".
func failureOf(write string, level consequence.Level) *Finding {
	f := &Finding{ID: "m", Cause: cause.Cause{Check: "same-end"}, Consequence: level}
	if write != "" {
		f.Cause.Difference, f.Schedule, f.Narrative = &cause.WriteDifference{Write: write}, fault.Schedule{{Point: write}}, []string{write}
	}
	return f
}

// The worst consequence counts wherever it comes among the failures, and whether or not they show new ways to the bug.
func TestFindingHasTheWorstConsequenceOfItsFailures(t *testing.T) {
	const minor, drift, outage = consequence.Minor, consequence.Drift, consequence.Outage
	for _, writes := range [][]string{{"stale", "stale", "stale"}, {"stale", "lost", ""}} {
		for _, levels := range [][]consequence.Level{{outage, drift, minor}, {minor, outage, drift}, {drift, minor, outage}} {
			var s Set
			for i, write := range writes {
				s.Add(&Report{Scenario: "a"}, failureOf(write, levels[i]), "a")
			}
			if len(s.Groups) != 1 {
				t.Fatalf("%q: expected one finding, found %d", writes, len(s.Groups))
			}
			if got := s.Groups[0].Merged().Consequence; got != outage {
				t.Errorf("%q with %v: expected %v, found %v", writes, levels, outage, got)
			}
		}
	}
}

func TestAnAnnouncedFindingShowsItsWorstFailure(t *testing.T) {
	var s Set
	a, b := &Report{Scenario: "a"}, &Report{Scenario: "b"}
	g, _ := s.Add(a, failureOf("", consequence.Minor), "a")
	g.Shown.Account.Number = 3
	var changes []SetUpdate
	for _, f := range []*Finding{failureOf("stale", consequence.Minor), failureOf("lost", consequence.Outage), failureOf("late", consequence.Drift)} {
		_, change := s.Add(b, f, "b")
		changes = append(changes, change)
	}
	if want := []SetUpdate{Repeated, Worse, Repeated}; !slices.Equal(changes, want) {
		t.Errorf("expected the changes %v, found %v", want, changes)
	}
	f := g.Merged()
	if !g.IsIn(b) || f.Account.Number != 3 || f.Consequence != consequence.Outage || !slices.Equal(f.Narrative, []string{"lost"}) {
		t.Errorf("expected finding 3 with the evidence of the outage, found %+v", f)
	}
	if diff := cmp.Diff([]Variant{{Scenario: "a", Check: "same-end"}}, f.Also); diff != "" {
		t.Errorf("the other ways (-want +got):\n%s", diff)
	}
}

func TestShardsKeepTheUndoubtedFindingOfACause(t *testing.T) {
	doubtful, undoubted := causeOf("m", "create", 1), causeOf("m", "create", 2)
	doubtful.DoubtNovelty()
	for _, all := range [][2]Finding{{doubtful, undoubted}, {undoubted, doubtful}} {
		merged, err := Merge([]*Report{{Shards: []int{1}, Of: 2, Findings: all[:1]}, {Shards: []int{2}, Of: 2, Findings: all[1:]}})
		if err != nil || merged[0].New() != 1 || merged[0].Findings[0].Runs != 2 {
			t.Errorf("expected a new finding in two runs, found %+v, %v", merged, err)
		}
	}
}
