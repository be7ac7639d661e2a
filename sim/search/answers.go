package search

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// Answers tell a finding to somebody who has a page and nothing else. checks are those of its
// run, and baseline is the file of the causes that are known, if there is one.
func (r *Report) Answers(f *Finding, checks []report.Check, baseline string) *report.Answers {
	var a report.Answers
	say := func(to *[]report.Answer, text string, lines ...string) {
		*to = append(*to, report.Answer{Text: text, Lines: lines})
	}
	if i := slices.IndexFunc(checks, func(c report.Check) bool { return c.Name == f.Cause.Check }); i >= 0 {
		c, where := checks[i], "which every run makes"
		if c.File != "" && !isBuiltIn(c.Name) {
			where = fmt.Sprintf("%s:%d", c.File, c.Line)
		}
		say(&a.Why, fmt.Sprintf("The check %s (%s) fails at %s, %s.", c.Name, where, check.FormatTime(c.At), r.findingView(f).When()))
	}
	code := f.Code.Tell()
	for _, line := range append(f.lines(), f.Why...) {
		if !slices.Contains(code, line) {
			say(&a.Why, line)
		}
	}
	if advice := f.advice(); advice != "" {
		say(&a.Change, advice)
	}
	for _, place := range f.Code {
		say(&a.Change, place.What+":", place.At...)
	}
	if baseline == "" {
		say(&a.Since, "This search cannot tell. With --baseline, it separates new findings from known ones.")
	} else {
		say(&a.Since, "It is new: "+baseline+" does not have it. If the same search finds "+f.ID+" before your change too, the change is not to blame.")
	}
	say(&a.Since, fmt.Sprintf("This search met it in %d of %d orders of events.", f.Runs, r.Schedules.Total()))
	if f.File == "" {
		say(&a.Change, "To see whether a change helps, search with --out DIR: that leaves a scenario which replays this order.")
	}
	say(&a.Change, "To accept it, search with --update-baseline, or add it to the causes of the baseline:",
		fmt.Sprintf("- {id: %q, scenario: %s, budget: %d, depth: %d, reason: %s, owner: %s}", f.ID, r.Scenario, r.BudgetFor(f), r.Depth, blankReason, blankOwner))
	return &a
}

// BudgetFor returns a budget with which a search finds f again. It differs from the report's if
// the search ended early, because a search with a time limit has no finite budget.
func (r *Report) BudgetFor(f *Finding) int {
	if r.Interrupted {
		return min(r.Budget, max(DefaultBudget, 2*f.First))
	}
	return r.Budget
}

// advice is what mends most races of its sort, or nothing.
func (f *Finding) advice() string {
	switch d := f.difference; {
	case f.Cause.Check == check.HotLoop:
		return "What often helps: try again with back-off, after a conflict too; the event that the cache waits for wakes it sooner."
	case f.Cause.State == check.KeyWaits:
		return "What often helps: wake the key by a watch of what it waits for; its back-off has grown too long by then."
	case d.Unheard != "":
		return "What often helps: act on what is there, and not on an event, which may never come."
	case d.Omitted && d.Unknown != "":
		return "What often helps: look again on learning of " + d.Unknown + ", by a watch that queues the key."
	case d.Omitted && d.Failed != "":
		return "What often helps: try again after the failure, and finish or undo what was done by half."
	case d.Unknown != "" || d.Failed != "":
		return "What often helps: a write that the server refuses if it is not due, by a fixed name or a precondition."
	}
	return ""
}
