package tasktest_test

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

// searchWithUnread searches an operator that ignores two fields, and whose source seems not to read the given fields.
// All those have the same declaration.
func searchWithUnread(t *testing.T, unread ...string) *campaign {
	t.Helper()
	op := newCopier()
	op.ignores = []string{"banner", "logo"}
	c := op.campaign()
	c.subject.UseOf = func(path delta.Path) coverage.FieldUse {
		return coverage.FieldUse{Unread: slices.Contains(unread, path.String()), Declared: coverage.Position{File: "types.go", Line: 7}}
	}
	looptest.Do(t, 1, c.upTo(ample))
	return c
}

func TestThePlanOfAnOracleConfirmsAnUnreadFieldBeforeAnyAction(t *testing.T) {
	c := searchWithUnread(t, "spec.banner")
	if len(c.Findings) != 1 {
		t.Fatalf("got the findings %q, want none for the logo, which the code reads", c.findings())
	}
	f := c.Findings[0]
	wantEqual(t, []string{fieldsHaveEffect, "banner", "the field spec.banner of the Shop has no effect", "no code of the repository reads the marked field"},
		[]string{f.Case.History.Oracle, fieldsOf(*f.Case.History), f.Claim.Cause.Why, f.Claim.Conduct})
	confirmation := slices.IndexFunc(c.received, func(h action.History) bool { return h.Oracle == fieldsHaveEffect })
	deletion := slices.IndexFunc(c.received, func(h action.History) bool { return len(h.Steps) == 1 && h.Steps[0].Action == action.Delete{} })
	if confirmation > deletion {
		t.Errorf("the field is confirmed in run %d, want that before the first of the actions, which is run %d", confirmation, deletion)
	}
}

func TestAFieldWithAnEffectIsNoBreachWhateverTheSourceSeemsToSay(t *testing.T) {
	c := searchWithUnread(t, "spec.color")
	isConfirmation := func(h action.History) bool { return h.Oracle == fieldsHaveEffect && fieldsOf(h) == "color" }
	if !slices.ContainsFunc(c.received, isConfirmation) || len(c.Findings) > 0 {
		t.Errorf("got the findings %q, want a history for the color and no finding", c.findings())
	}
}

func TestBreachesWithOneOriginMakeOneFinding(t *testing.T) {
	c := searchWithUnread(t, "spec.banner", "spec.logo")
	if len(c.Findings) != 1 {
		t.Fatalf("got the findings %q, want one", c.findings())
	}
	wantEqual(t, []string{"spec.logo"}, c.Findings[0].Fields)
}
