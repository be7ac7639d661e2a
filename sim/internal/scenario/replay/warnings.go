package replay

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/simulator/vacuity"
	"github.com/vmreplay/vmreplay/sim/internal/util/generated"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/story"
)

// Review says which checks, stubs and faults a replay has exercised.
func Review(replayed nearby.ScenarioReplay) vacuity.Review {
	r := replayed.Run
	origin, _ := generated.AuthorOf(r.Story.Pos.File) // a built-in scenario has no file
	review := simulator.Review(r, origin == generated.Generated || origin == generated.Edited || ids.IsSaved(r.Story.Metadata.Name))
	if f := replayed.UntestedFault(); f != nil {
		review.Add(f.Pos, "the fault had no effect, and the run has no similar request or event; if that is meant, add optional: true to the fault")
	}
	return review
}

// WarningsOf returns the warnings about the scenario of a single run, as lines of text.
func WarningsOf(r nearby.ScenarioReplay) (lines []string) {
	for _, w := range Review(r).Warnings {
		if w.Pos.File == r.Run.Story.Pos.File {
			lines = append(lines, fmt.Sprintf("%s: warning: %s", w.Pos, w.Message))
		}
	}
	return lines
}

// addWarnings gives each run the warnings of its review that no other run has refuted. A run that is nil did not end.
func (r *PlanRunner) addWarnings(runs []*page.Run, reviews []vacuity.Review) {
	vacuity.Combine(reviews)
	judgesProject := r.WholeProject && !slices.Contains(runs, nil)
	reported := map[story.Pos]bool{}
	for i, run := range runs {
		for _, w := range reviews[i].Warnings {
			if ofProject := w.Pos.File != run.Path; ofProject && (!judgesProject || reported[w.Pos]) {
				continue
			}
			reported[w.Pos] = true
			run.Warnings = append(run.Warnings, report.Warning{Message: w.Message, File: w.Pos.File, Line: w.Pos.Line, Column: w.Pos.Column})
			if r.Strict && run.Unexpected == "" {
				run.Verdict, run.Unexpected = report.Fail, "--strict: expected no warning"
			}
		}
	}
}
