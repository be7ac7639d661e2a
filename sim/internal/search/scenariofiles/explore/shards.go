package explore

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// RecordShards records which of the shards, whose reports are not yet merged, a signal has stopped. Such a shard has no verdict,
// whereas one that has reached its time limit has done what was planned.
func RecordShards(record *verdict.Record, reports []*finding.Report) {
	isInterrupt := func(o finding.Objection) bool {
		return o.Kind == string(verdict.Command) && o.Result == verdict.Unfinished.String()
	}
	for _, r := range reports {
		if slices.ContainsFunc(r.Objections, isInterrupt) {
			name := fmt.Sprintf("shard %d/%d", r.Shards[0], r.Of)
			record.Set(verdict.Item{Kind: verdict.Command, Name: name}, verdict.Unfinished, name+" was interrupted: run it again")
		}
	}
}

// Merged returns the result of searches whose shards are merged.
func Merged(reports []*finding.Report) *SessionResult {
	result := &SessionResult{Reports: reports, Summary: finding.Summarize(reports)}
	result.Summary.SuggestReplay(false)
	for _, r := range reports {
		item := SearchItem(r.Path, r.Scenario, r.Variant)
		switch {
		case r.Schedules.Total() == 0:
			result.Planned.Set(item, verdict.Unfinished, "no shard has run a schedule of "+r.Scenario)
		case len(r.Unfinished) > 0:
			result.Planned.Set(item, verdict.Unfinished, "a shard of "+r.Scenario+" ended before it had analysed a failure")
		default:
			result.Planned.Set(item, verdict.Passed, "")
		}
	}
	result.requireAsShards()
	result.RequireReached()
	return result
}
