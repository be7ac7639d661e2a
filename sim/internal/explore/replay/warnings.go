package replay

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/world/vacuity"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/story"
)

// addWarnings gives each run the warnings of its review that no other run has refuted. A run that is nil did not end.
func (r *Runner) addWarnings(runs []*page.Run, reviews []vacuity.Review) {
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
