package reproduce

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/explore/reproduce"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
)

// A ReproduceResult is an outcome with the reports of the searched scenarios.
type ReproduceResult struct {
	*explore.SessionResult
	Outcome reproduce.Reproduction
}

// conclude adds the outcome of a search to the reports, and sets their summary. expired reports that the time limit has
// ended the search. sections follow those of the search.
func conclude(ctx context.Context, s *reproduce.LogSearch, reports *explore.SessionResult, expired bool, sections ...finding.Section) *ReproduceResult {
	reports.Summary = findings.Summarize(reports.Reports)
	reports.Summary.Stopped = explore.StoppedBy(ctx.Err() != nil, expired)
	return &ReproduceResult{reports, s.Conclude(ctx, reports.Summary, expired, sections...)}
}
