package findings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// A trialCount points to the counts that a report has for some kinds of fault.
type trialCount struct {
	noun           string
	planned, tried *int
}

// trialCountOf returns the counts of a kind. Those without their own share one pair.
func trialCountOf(s *finding.SuiteDetails, kind kinds.FaultKind) trialCount {
	counter, hasOwnCounts := kind.(kinds.TrialCounter)
	if !hasOwnCounts {
		return trialCount{"request fault", &s.Trials, &s.Tried}
	}
	noun, planned, tried := counter.TrialCounts(s)
	return trialCount{noun, planned, tried}
}

// allTrialCounts returns each pair of counts once.
func allTrialCounts(s *finding.SuiteDetails) (all []trialCount) {
	for _, row := range kinds.All {
		if count := trialCountOf(s, row.FaultKind); !slices.Contains(all, count) {
			all = append(all, count)
		}
	}
	return all
}

// countTrials fills the report's counts.
func countTrials(s *finding.SuiteDetails, all map[races.KindName]races.TrialCount) {
	for _, row := range kinds.All {
		count := trialCountOf(s, row.FaultKind)
		*count.planned += all[row.Name()].Planned
		*count.tried += all[row.Name()].Tried
	}
}

// PlannedTrials counts the trials of all kinds.
func PlannedTrials(s *finding.SuiteDetails) (sum int) {
	for _, count := range allTrialCounts(s) {
		sum += *count.planned
	}
	return sum
}

// triedTrials counts the trials that the search itself has run.
func triedTrials(s *finding.SuiteDetails) (sum int) {
	for _, count := range allTrialCounts(s) {
		sum += min(*count.tried, *count.planned)
	}
	return sum
}

// DescribeTrials says how many of the planned faults of each type have run, or returns "" if there are none.
func DescribeTrials(s *finding.SuiteDetails) string {
	var parts []string
	for _, count := range allTrialCounts(s) {
		if *count.planned > 0 {
			parts = append(parts, fmt.Sprintf("%d of %s", *count.tried, render.Plural(*count.planned, count.noun)))
		}
	}
	if last := len(parts) - 1; last > 0 {
		parts[last] = "and " + parts[last]
	}
	return strings.Join(parts, ", ")
}
