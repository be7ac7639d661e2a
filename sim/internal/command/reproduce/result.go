package reproduce

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/explore/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
)

// A Result is an outcome with the reports of the searched scenarios.
type Result struct {
	*explore.Result
	Outcome reproduce.Outcome
}

// conclude adds the outcome of a search to the reports, and sets their summary. expired reports that the time limit has
// ended the search. sections follow those of the search.
func conclude(ctx context.Context, s *reproduce.Search, reports *explore.Result, expired bool, sections ...finding.Section) *Result {
	reports.Summary = findings.Summarize(reports.Reports)
	reports.Summary.Stopped = explore.StoppedBy(ctx.Err() != nil, expired)
	return &Result{reports, s.Conclude(ctx, reports.Summary, expired, sections...)}
}
