package tasktest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// fieldsOf names the fields that a history changes.
func fieldsOf(h action.History) string {
	return strings.ReplaceAll(strings.Join(slices.Sorted(slices.Values(h.Paths())), " "), "spec.", "")
}

// isOneEdit reports whether a history is a single edit of the sample, which all oracles judge.
func isOneEdit(h action.History) bool {
	if len(h.Steps) != 1 || len(h.Initial) > 0 || h.Oracle != "" {
		return false
	}
	_, is := h.Steps[0].Action.(action.Edit)
	return is
}

func TestOneSurveyChangesAllFieldsAndEditsWithTheSameEffectShareAHistory(t *testing.T) {
	c := newCopier().campaign()
	looptest.Do(t, 1, c.upTo(ample))
	survey := slices.IndexFunc(c.received, func(h action.History) bool { return h.Interval != 0 })
	if got := fieldsOf(c.received[survey]); got != "color motto password size token" {
		t.Errorf("the first survey changes %q, want all fields", got)
	}
	var edits []string
	for _, h := range c.received[survey:] {
		if isOneEdit(h) {
			edits = append(edits, fieldsOf(h))
		}
	}
	if want := []string{"color motto size", "password token"}; !slices.Equal(edits[:2], want) {
		t.Errorf("the edits after the survey change %q, want first %q", edits, want)
	}
	if len(c.Findings) > 0 || c.subject.FieldsTried() != 5 || !c.subject.Finished() {
		t.Errorf("got the findings %q with %d fields tried, want none with all 5 in a finished search", c.findings(), c.subject.FieldsTried())
	}
}

// An edit of the forgotten field reaches the child whenever another field of that child changes too.
func TestAForgottenFieldIsFoundOnce(t *testing.T) {
	op := newCopier()
	op.forgets = "motto"
	c := op.campaign()
	looptest.Do(t, 1, c.upTo(ample))
	if len(c.Findings) != 1 {
		t.Fatalf("got the findings %q, want one", c.findings())
	}
	if f := c.Findings[0]; fieldsOf(*f.Case.History) != "motto" || f.Claim.Cause.Why != "an edit of the Shop does not reach its ConfigMap" {
		t.Errorf("got %q for %q, want the lost edit of the motto", f.Claim.Cause.Why, c.findings())
	}
}

func TestASmallLimitEndsTheHistories(t *testing.T) {
	c := newCopier().campaign()
	looptest.Do(t, 1, c.upTo(4))
	if c.subject.Spent() != 4 || len(c.received) != 4 || c.subject.Finished() {
		t.Errorf("got %d runs that count as %d, want an unfinished search with 4", len(c.received), c.subject.Spent())
	}
}

func TestHistoriesEndAfterTwoRunsHaveHung(t *testing.T) {
	op := newCopier()
	c := op.campaign()
	c.world.Script = func(r *looptest.ScriptedRun) {
		if op.script(r); len(r.Case.History.Steps) > 0 {
			r.Result.Status = run.Hung
		}
	}
	runs := looptest.Do(t, 1, c.upTo(ample))
	if hung := c.subject.Tally.Skipped[generate.Inconclusive]; runs != 3 || hung != 2 || len(c.Findings) > 0 {
		t.Errorf("got %d runs of which %d have hung, and the findings %q, want the creation, two more and none", runs, hung, c.findings())
	}
}

func TestTwoShardsTogetherRunWhatTheWholeCampaignDoes(t *testing.T) {
	op := newCopier()
	op.forgets = "motto"
	search := func(shard generate.Shard) (ran, found []string) {
		c := op.campaign()
		c.Shard = shard
		looptest.Do(t, 2, c.upTo(ample))
		for _, h := range c.received {
			ran = append(ran, c.describe(h))
		}
		for _, f := range c.Findings {
			found = append(found, f.ID)
		}
		return setOf(ran), setOf(found)
	}
	whole, findings := search(generate.Shard{})
	first, firstFindings := search(generate.Shard{Index: 1, Count: 2, Common: 1})
	second, secondFindings := search(generate.Shard{Index: 2, Count: 2, Common: 1})
	wantEqual(t, whole, setOf(first, second))
	wantEqual(t, findings, setOf(firstFindings, secondFindings))
	if most := max(len(first), len(second)); len(findings) != 1 || 4*most > 3*len(whole) {
		t.Errorf("got %d findings, and shards with %d and %d of %d histories, want one and about half", len(findings), len(first), len(second), len(whole))
	}
}
