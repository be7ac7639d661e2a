package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
)

// Review says which checks, stubs and faults a replay has exercised, and which inputs the simulation has ignored.
func Review(replayed similar.ScenarioReplay) checklint.Review {
	r := replayed.Run
	origin, _ := generated.AuthorOf(r.Scenario.Pos.File) // a built-in scenario has no file
	isAuthored := origin != generated.Generated && !ids.IsSaved(r.Scenario.Metadata.Name)
	authorship := checklint.Authored
	if !isAuthored {
		authorship = checklint.Generated
	} else if origin == generated.Edited {
		authorship = checklint.Edited
	}
	review := simulator.Review(r, authorship)
	ignored := simulator.IgnoredInputs(r, isAuthored)
	if c := uncomparedCheck(r); c != nil {
		review.Add(c.Pos, fmt.Sprintf("check %q: its oracle had nothing to compare, so the finding was not tested; if that is meant, add allowAbsent: true to the check", c.Name))
	}
	// The bug of one variant may keep a check from applying. The variants that pass then say whether that check can fail.
	leavesItToOthers := r.Red() && len(r.Scenario.Expected(r.Variant)) > 0 && len(r.Scenario.Verdicts.Green) > 0
	for i, w := range review.Warnings {
		review.Warnings[i].LeavesNoVerdict = !leavesItToOthers && !w.CouldFail && isNeededCheck(r.Scenario, w.Pos)
	}
	for i := range ignored.Warnings {
		ignored.Warnings[i].LeavesNoVerdict = true
	}
	review.Warnings, review.Notes = append(ignored.Warnings, review.Warnings...), ignored.Notes
	review.Warnings = append(review.Warnings, maskedInputs(r.Scenario)...)
	if isAuthored && len(r.Scenario.Expect) == 0 && len(r.Scenario.Controllers) == 0 { // with a controller, the built-in checks may be all that is meant
		const problem = "the scenario has neither a check nor a controller, so it tests nothing: add the key expect, which a file that was cut short lacks"
		review.Warnings = append(review.Warnings, checklint.Warning{Pos: r.Scenario.Pos, Message: problem})
	}
	if f := replayed.UntestedFault(); f != nil {
		const problem = "the fault had no effect, and the run has no similar request or event; if that is meant, add optional: true to the fault"
		review.Warnings = append(review.Warnings, checklint.Warning{Pos: f.Pos, Message: problem, LeavesNoVerdict: true})
	}
	return review
}

// IgnoresInput reports whether the scenario of a run uses something that the simulation does not implement. Advice that
// follows from the verdict of such a run may be wrong.
func IgnoresInput(r similar.ScenarioReplay) bool {
	return slices.ContainsFunc(Review(r).Warnings, func(w checklint.Warning) bool { return w.IsIgnoredInput })
}

// isOfProject reports whether a warning is about an entry of the project file, which all scenarios share.
func isOfProject(w checklint.Warning, scenarioFile string) bool {
	return !w.IsIgnoredInput && w.Pos.File != scenarioFile
}

// WarningsOf returns the warnings about the scenario of a single run, as lines of text.
func WarningsOf(r similar.ScenarioReplay) (lines []string) {
	for _, w := range Review(r).Warnings {
		if !isOfProject(w, r.Run.Scenario.Pos.File) {
			lines = append(lines, fmt.Sprintf("%s: warning: %s", w.Pos, w.Message))
		}
	}
	return lines
}

// addWarnings gives each run the notes of its review, and the warnings that no other run has refuted.
// A run that is nil did not end.
func (r *PlanRunner) addWarnings(runs []*page.Run, reviews []checklint.Review) {
	checklint.Combine(reviews)
	judgesProject := r.WholeProject && !slices.Contains(runs, nil)
	reported := map[scenario.Pos]bool{}
	for i, run := range runs {
		for _, note := range reviews[i].Notes {
			run.Remark = strings.TrimPrefix(run.Remark+"\nnote: "+note, "\n")
		}
		for _, w := range reviews[i].Warnings {
			isDue := judgesProject && !reported[w.Pos]
			if isOfProject(w, run.Path) && !isDue {
				continue
			}
			reported[w.Pos] = true
			run.Warnings = append(run.Warnings, report.Warning{
				Message: w.Message, File: w.Pos.File, Line: w.Pos.Line, Column: w.Pos.Column, LeavesNoVerdict: w.LeavesNoVerdict,
			})
			if r.Strict && run.Unexpected == "" {
				run.Verdict, run.Unexpected = report.Fail, "--strict: expected no warning"
			}
		}
	}
}
