package replay

import (
	"context"
	"io"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/checklint"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Show runs one case, writes its timeline to w and returns its result.
func (r *PlanRunner) Show(w io.Writer, c *scenariofiles.PlannedRun, o timeline.Options) (report.Result, error) {
	run := c.Options(r.Seed)
	run.Exchanges = o.Code
	result := *r.evaluate(context.Background(), c, run)
	shown := r.report(c, result)
	r.addOwnParting(c, result.Run, &shown)
	r.addWarnings([]*page.Run{&shown}, []checklint.Review{Review(result)})
	return shown.Result, timeline.Print(w, result.Run.Trace, o)
}
