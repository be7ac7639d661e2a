package triage

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// failureOf returns an identified failure. Its former ID depends on write, and its ID on the function
// with the mistake, if there is one.
func failureOf(write, function string) *finding.Finding {
	f := &finding.Finding{Cause: cause.Cause{Check: "same-end"}, Message: "two pods", Diagnosis: &cause.Diagnosis{}}
	if write != "" {
		f.Cause.Difference, f.Schedule = &cause.WriteDifference{Write: write}, []engine.Fault{{Point: write}}
	}
	if function != "" {
		f.Diagnosis.Mistake = cause.Mistake{Class: "decides", Where: function}
	}
	f.ID = f.Cause.ID()
	f.NameAfterMistake()
	return f
}

func (c *Findings) addAll(r *finding.Report, failures ...*finding.Finding) {
	for _, f := range failures {
		c.add(r, f, r.Scenario)
	}
}

func TestFindingDoesNotDependOnItsFirstFailure(t *testing.T) {
	var found []finding.Finding
	for _, writes := range [][]string{{"stale", "lost", ""}, {"", "lost", "stale"}} {
		var c Findings
		for _, write := range writes {
			c.addAll(&finding.Report{Scenario: "with " + write}, failureOf(write, "ensure"))
		}
		for _, r := range c.reports(true) {
			found = append(found, r.Findings...)
		}
	}
	if len(found) != 2 || found[0].ID != found[1].ID || len(found[0].FormerIDs) != 3 || !slices.Equal(found[0].FormerIDs, found[1].FormerIDs) || len(found[0].Also) != 1 {
		t.Errorf("expected the same finding twice, with three former IDs and one other way, found %+v", found)
	}
}

// Neither the same message nor the same former ID lets an accepted finding hide another mistake.
func TestAcceptedFindingHidesNoOtherMistake(t *testing.T) {
	accepted := failureOf("stale", "ensure")
	c := Findings{Set: finding.Set{Baseline: []finding.Known{{ID: accepted.ID}}}}
	c.addAll(&finding.Report{Scenario: "a"}, accepted, failureOf("lost", "prune"), failureOf("stale", "scale"))
	if r := c.reports(true)[0]; len(r.Findings) != 3 || r.New() != 2 {
		t.Errorf("expected 3 findings of which 2 are new, found %d and %d", len(r.Findings), r.New())
	}
}

func TestCollectorAppliesTheBaselineToWholeFindings(t *testing.T) {
	lost, faultFree := failureOf("lost", "ensure"), failureOf("", "")
	c := Findings{
		Set:    finding.Set{Baseline: []finding.Known{{ID: lost.Cause.ID()}, {ID: faultFree.ID, Scenario: "a"}, {ID: "00000000", Budget: 5}, {ID: "00000001"}}},
		Waived: map[string]bool{"00000001": true},
	}
	a, b := &finding.Report{Scenario: "a", Budget: 5}, &finding.Report{Scenario: "b", Budget: 5}
	c.addAll(a, failureOf("stale", "ensure"), faultFree)
	c.addAll(b, lost, failureOf("", ""))
	got := [][3]int{}
	for _, r := range c.reports(true) {
		got = append(got, [3]int{len(r.Findings), r.New(), len(r.Gone)})
	}
	if diff := cmp.Diff([][3]int{{2, 0, 1}, {1, 1, 0}}, got); diff != "" {
		t.Errorf("findings, new and gone (-want +got):\n%s", diff)
	}
	if gone := c.reports(false)[0].Gone; gone != nil {
		t.Errorf("a search of some kinds calls %v gone", gone)
	}
}

func TestSavedFindingJoinsByItsFormerID(t *testing.T) {
	var c Findings
	f, r := failureOf("stale", "ensure"), &finding.Report{Scenario: "a"}
	c.addAll(r, f)
	saved := &finding.Finding{ID: f.Cause.ID(), File: "a.yaml"}
	if _, change := c.add(r, saved, "a"); change != finding.Repeated {
		t.Error("the file of an earlier release is a finding of its own")
	}
}

// A doubtful finding must not hide a later failure that shows the same mistake.
func TestUndoubtedFailureReplacesADoubtfulFinding(t *testing.T) {
	doubtful := func() *finding.Finding {
		f := failureOf("stale", "ensure")
		f.Doubt = "an answer"
		return f
	}
	var c Findings
	first, second := &finding.Report{Scenario: "a"}, &finding.Report{Scenario: "b"}
	f := doubtful()
	c.addAll(first, f)
	if c.reports(true)[0].New() != 0 || c.HasFinding(f.ID) || c.Repeats(second, f.Cause) {
		t.Error("expected a doubtful finding that is not new, and that keeps no failure from being examined")
	}
	c.addAll(second, failureOf("lost", "ensure"))
	c.addAll(first, doubtful())
	if r := c.reports(true); len(r[0].Findings) != 0 || r[1].New() != 1 || r[1].Findings[0].ID != f.ID || len(r[1].Findings[0].Also) != 0 {
		t.Errorf("expected only the finding without doubt, with the same ID, found %+v and %+v", r[0].Findings, r[1].Findings)
	}
}
