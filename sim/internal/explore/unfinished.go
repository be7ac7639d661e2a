package explore

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/explore/replay"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
)

// unsearched returns the report of a search that was stopped during its run without faults.
func (s *Start) unsearched(seed uint64) *faults.Report {
	r := SingleRun(s.Scenario.Metadata.Name, s.Scenario.Pos.File, s.Variant, seed)
	r.Schedules, r.Findings, r.Interrupted = faults.Counts{}, []faults.Finding{}, true
	return r
}

// UnfinishedFailure describes a failure whose analysis a signal or the time limit has ended.
func UnfinishedFailure(scenario, check string) string {
	return fmt.Sprintf("%s fails the check %s", scenario, check)
}

// UnfinishedSection lists such failures for a summary.
func UnfinishedSection(failures []string) finding.Section {
	return finding.Section{Label: "unfinished", Text: "the search ended before it had analysed these failures; a longer one tells whether they are new", Details: failures}
}

// addUnfinished lists the failures that did not become findings. Unless they may be known ones, the result is no pass.
// Neither is a search that was stopped before its first run had ended.
func (s *Session) addUnfinished(result *Result) {
	var failures []string
	for _, r := range result.Reports {
		for _, check := range r.Unfinished {
			failures = append(failures, UnfinishedFailure(r.Scenario, check))
		}
		if len(r.Unfinished) > 0 && len(s.Options.Baseline) == 0 || r.Interrupted && r.Schedules.Total() == 0 && r.Of == 1 {
			result.Shortfall, result.Summary.Nothing = replay.Inconclusive, "no verdict"
		}
	}
	if len(failures) > 0 {
		result.Summary.Sections = append(result.Summary.Sections, UnfinishedSection(failures))
	}
}
