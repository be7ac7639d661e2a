package findings

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// noteChangePlan says which faults the plan of a change holds. A plan that has not run to its end leaves no verdict, because
// the change may have a race behind any untried fault.
func (l *SuiteCollector) noteChangePlan(found *races.SuiteReport, limits Limits, interrupted bool) {
	plan := found.ChangePlan
	l.NoteChange(fmt.Sprintf("the plan of %s has %s", l.report.Path, plan.Scope))
	if plan.TriedEarlier > 0 {
		l.NoteChange("an earlier command has tried " + render.Plural(plan.TriedEarlier, "planned fault") + " of the same change")
	}
	if plan.IsComplete {
		return
	}
	trials := found.AllTrials()
	text := fmt.Sprintf("the change's plan is unfinished after %d of its %s", trials.Tried, render.Plural(trials.Planned, "fault"))
	rest := "the rest needs about " + render.Plural(found.RoundsLeft, "schedule")
	switch {
	case limits.Budget > 0 && plan.Dealt >= limits.Budget:
		text += fmt.Sprintf(", and %s: leave out --budget, or raise it to about %d", rest, plan.Dealt+found.RoundsLeft)
	case limits.Budget > 0:
		text += ", and " + rest + ": leave out --budget and --for"
	case limits.For > 0 || interrupted:
		text += ", and " + rest + timeOfRest(found, limits) + ": run the command again, which continues the plan, and leave out --for"
	default:
		text += ", because a test has not started in the runs that had its faults: check that its name is the same in every run"
	}
	l.note(NoteNoVerdict, verdict.Unfinished, "%s", text)
}

// timeOfRest estimates the duration of the rounds that are left, from the runs so far.
func timeOfRest(found *races.SuiteReport, limits Limits) string {
	rest := found.TimeOfRound() * time.Duration(found.RoundsLeft/max(limits.Shards, 1))
	if rest == 0 {
		return ""
	}
	return ", or " + RoundedUp(rest) + " with one job"
}

// Remark adds a sentence to the finding that the race with an ID becomes. It precedes AddSearch.
func (l *SuiteCollector) Remark(id, text string) {
	if l.remarks == nil {
		l.remarks = map[string]string{}
	}
	l.remarks[id] = text
}
