package replay

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

// This file decides which warnings leave a run without a verdict: a check that could not have failed, an ignored input, and
// a saved finding that has tested nothing.

// isNeededCheck reports whether a position is that of a check on which the verdict rests. A saved finding rests only on the
// check that has failed, because shrinking may have removed the events that its other checks are about.
func isNeededCheck(s *run.LoadedScenario, at scenario.Pos) bool {
	i := slices.IndexFunc(s.Expect, func(c check.Check) bool { return c.Pos == at })
	if i < 0 {
		return false
	}
	isSaved := ids.IsSaved(s.Metadata.Name)
	if s.Grace > 0 { // a built-in model has other variants than those that IsSaved knows
		isSaved = ids.EndsInID(s.Metadata.Name)
	}
	return !isSaved || ids.IsSavedFor(s.Metadata.Name, s.Expect[i].Name)
}

// uncomparedCheck returns the check of a saved finding if its oracle has passed only because the operator does not work at
// all. An operator that now refuses the edit has fixed the bug, so the other reasons do not count.
func uncomparedCheck(r *run.Result) *check.Check {
	for i := range r.Scenario.Expect {
		c := &r.Scenario.Expect[i]
		demand, isOracle := c.Demand.(*check.Oracle)
		if !isOracle || c.AllowAbsent || !ids.IsSavedFor(r.Scenario.Metadata.Name, c.Name) || r.Red() {
			continue
		}
		for _, e := range r.NotCompared {
			isBroken := e.Reason == oracle.Unfinished || e.Reason == oracle.InvalidInput
			if e.Oracle == demand.Name && isBroken {
				return c
			}
		}
	}
	return nil
}

// Untested returns the reasons why a single run has no verdict although it goes as its scenario expects. It leaves out the
// checks that are named in seenFailing, because those have shown that they can fail.
func Untested(r similar.ScenarioReplay, seenFailing ...string) (reasons []string) {
	for _, w := range Review(r).Warnings {
		canFail := slices.ContainsFunc(r.Run.Scenario.Expect, func(c check.Check) bool { return c.Pos == w.Pos && slices.Contains(seenFailing, c.Name) })
		if w.LeavesNoVerdict && !canFail {
			reasons = append(reasons, fmt.Sprintf("%s: %s", w.Pos, w.Message))
		}
	}
	return reasons
}

// NeverApplied returns the names of the checks that fail only because they never applied, and so leave the run without a verdict.
func NeverApplied(r similar.ScenarioReplay) (names []string) {
	warnings := Review(r).Warnings
	for _, c := range r.Run.Checks {
		isExcuse := func(w checklint.Warning) bool { return w.LeavesNoVerdict && w.Pos == c.Pos }
		if !c.OK && c.Vacuous && slices.ContainsFunc(warnings, isExcuse) {
			names = append(names, c.Name)
		}
	}
	return names
}

// withholdVerdicts marks the runs that go as expected, but have a warning that leaves no verdict. It returns its argument.
func withholdVerdicts(runs []page.Run) []page.Run {
	for i := range runs {
		r := &runs[i]
		for _, w := range r.Warnings {
			if w.LeavesNoVerdict && r.AsExpected() {
				markUntested(r)
			}
		}
	}
	return runs
}

// withholdFailures marks the runs that should pass, and fail only checks that never applied. A check that another run has
// exercised has no warning, so its failure stands.
func withholdFailures(runs []page.Run) {
	for i := range runs {
		r := &runs[i]
		isViolated := func(c report.Check) bool {
			isExcuse := func(w report.Warning) bool {
				return w.LeavesNoVerdict && w.File == c.File && w.Line == c.Line && w.Column == c.Column
			}
			hasNeverApplied := c.Vacuous && slices.ContainsFunc(r.Warnings, isExcuse)
			return !c.OK && !hasNeverApplied
		}
		if r.Status == "" && r.Verdict == report.Fail && r.Expected == report.Pass && !slices.ContainsFunc(r.Checks, isViolated) {
			markUntested(r)
		}
	}
}

func markUntested(r *page.Run) {
	r.IsUntested = true
	r.Unexpected = "no verdict: a part of the scenario was not tested, as its warning says"
}
