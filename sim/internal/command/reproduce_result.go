package command

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/explore"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
)

// A ReproduceResult is an outcome with the reports of the searched scenarios.
type ReproduceResult struct {
	*explore.SessionResult
	Outcome directed.Reproduction
}

// concludeReproduction adds the outcome of a search to the reports, and sets their summary. expired reports that the time limit has
// ended the search. sections follow those of the search.
func concludeReproduction(ctx context.Context, s *directed.LogSearch, reports *explore.SessionResult, expired bool, sections ...render.Section) *ReproduceResult {
	reports.Summary = finding.Summarize(reports.Reports)
	reports.Summary.Stopped = explore.StoppedBy(ctx.Err() != nil, expired)
	return &ReproduceResult{reports, s.Conclude(ctx, reports.Summary, expired, sections...)}
}
