package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// Answers explains a finding for the HTML report: why the run fails, what to change, and whether
// the finding is new. checks are the results of its run, and baseline is the path of the baseline
// file, if there is one.
func (r *Report) Answers(f *Finding, checks []report.Check, baseline string) *report.Answers {
	var a report.Answers
	say := func(to *[]report.Answer, text string, lines ...string) {
		*to = append(*to, report.Answer{Text: text, Lines: lines})
	}
	if i := slices.IndexFunc(checks, func(c report.Check) bool { return c.Name == f.Cause.Check }); i >= 0 {
		c, where := checks[i], ""
		if cause.IsBuiltIn(c.Name) {
			where = " (built in)"
		} else if c.File != "" {
			where = fmt.Sprintf(" (%s:%d)", c.File, c.Line)
		}
		say(&a.Why, fmt.Sprintf("The check %s%s fails at %s, %s.", c.Name, where, check.FormatTime(c.At), r.View(f).When()))
	}
	if outlook := f.Healing.String(); outlook != "" {
		say(&a.Why, "The state "+outlook+":", strings.Split(f.Message, "\n")...)
	}
	if f.Cause.Difference != nil {
		say(&a.Why, cause.Describe(f.Cause)+".")
	}
	code := f.Code.Tell()
	for _, line := range append(f.builtInMessage(), f.Why...) {
		if !slices.Contains(code, line) {
			say(&a.Why, line)
		}
	}
	if fix := cause.TypicalFix(f.Cause, f.difference); fix != "" {
		say(&a.Change, "Typical fix: "+fix+".")
	}
	for _, place := range f.Code {
		say(&a.Change, place.What+":", place.At...)
	}
	if baseline == "" {
		say(&a.Since, "Unknown: the search had no baseline file. With --baseline, it separates new findings from known ones.")
	} else {
		say(&a.Since, "The finding is new: "+baseline+" does not list it. If the same search also finds "+f.ID+" without your change, the change did not cause it.")
	}
	say(&a.Since, fmt.Sprintf("It occurred in %d of %d schedules.", f.Runs, r.Schedules.Total()))
	if f.File == "" {
		say(&a.Change, "To test a fix, search with --save, which keeps a scenario that replays this schedule.")
	}
	say(&a.Change, "To accept the finding, search with --update-baseline, or add this entry under causes in the baseline file:",
		fmt.Sprintf("- {id: %q, scenario: %s, budget: %d, depth: %d, reason: %s, owner: %s}", f.ID, r.Scenario, r.BudgetFor(f), r.Depth, blankReason, blankOwner))
	return &a
}

// BudgetFor returns a budget (number of schedules) with which a search finds f again. It differs
// from the report's budget if the search ended early, because a search with a time limit has no
// finite budget.
func (r *Report) BudgetFor(f *Finding) int {
	if r.Interrupted {
		return min(r.Budget, max(DefaultBudget, 2*f.First))
	}
	return r.Budget
}
