package command

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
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
	outcome := s.Conclude(ctx, reports.Summary, expired, sections...)
	recordReproduction(&reports.Planned, outcome)
	if outcome.Verdict != directed.Reproduced {
		requireParsed(reports, s.Goal.Unparsed())
	}
	return &ReproduceResult{reports, outcome}
}

// requireParsed withholds the verdict "not reproduced" if the search could not follow the log lines of some files.
func requireParsed(reports *explore.SessionResult, unparsed coverage.UnparsedFiles) {
	if len(unparsed) > 0 {
		reports.Require("the source can be parsed", verdict.Unfinished, unparsed.Problem())
		reports.Summary.Nothing = "no verdict: " + unparsed.Clause()
	}
}

// recordReproduction records the search for a report. "Not reproduced" is a result only if some run has come to its end.
func recordReproduction(record *verdict.Record, outcome directed.Reproduction) {
	item := verdict.Item{Kind: verdict.Search, Name: "the report"}
	if outcome.Verdict != directed.Reproduced && outcome.Nearest == nil {
		record.Set(item, verdict.Unfinished, "no run came to its end, so the report was not compared with any")
		return
	}
	record.Set(item, verdict.Passed, "")
}
