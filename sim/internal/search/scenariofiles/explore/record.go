package explore

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func (s *Seed) item() verdict.Item {
	return SearchItem(s.Scenario.Pos.File, s.Scenario.Metadata.Name, s.Variant)
}

// SearchItem returns the item of a record that stands for the search of one scenario.
func SearchItem(path, name, variant string) verdict.Item {
	return verdict.Item{Kind: verdict.Search, Group: path, Name: name, Setup: variant}
}

// recordSearch records the search of one scenario, which has made the given reports.
func (r *SessionResult) recordSearch(item verdict.Item, reports []*finding.Report) {
	if slices.ContainsFunc(reports, endedBeforeFirstRun) {
		r.Planned.Set(item, verdict.Unfinished, "the search of "+item.Name+" ended before its first run did: give --for more time")
		return
	}
	r.Planned.Set(item, verdict.Passed, "")
}

// endedBeforeFirstRun reports whether a search has tested nothing. One shard may have no run of its own.
func endedBeforeFirstRun(r *finding.Report) bool {
	return r.Interrupted && r.Schedules.Total() == 0 && r.Of == 1
}

// Judge returns the record of a result: its searches, its requirements and its findings. An update of the baseline accepts
// the findings, and nothing else.
func (s *Session) Judge(result *SessionResult) *verdict.Record {
	record := verdict.NewRecord()
	record.Add(&result.Planned)
	if s.UpdateBaseline {
		recordUnsettled(record, result.Reports, consequence.Unknown)
		recordInconclusiveRuns(record, result.Reports)
	} else {
		RecordFindings(record, result.Reports, s.FailOn)
	}
	return record
}

// RecordFindings records the findings of searches, and their runs that hung or were nondeterministic. gate is as Session.FailOn.
func RecordFindings(record *verdict.Record, reports []*finding.Report, gate consequence.Level) {
	for _, r := range reports {
		for i := range r.Findings {
			f := &r.Findings[i]
			item := verdict.Item{Kind: verdict.Finding, Name: f.ID}
			if fails(r, f, gate) {
				record.Set(item, verdict.Failed, f.Summary())
			} else {
				record.Set(item, verdict.Passed, "")
			}
		}
	}
	recordUnsettled(record, reports, gate)
	recordInconclusiveRuns(record, reports)
}

// recordUnsettled leaves no verdict for a failure that was seen, and that a finished analysis or a missing input could
// have made fail the gate.
func recordUnsettled(record *verdict.Record, reports []*finding.Report, gate consequence.Level) {
	for _, r := range reports {
		for i := range r.Findings {
			settled := r.Findings[i]
			settled.Doubt = ""
			settled.MarkIntroduced()
			f := &r.Findings[i]
			item := verdict.Item{Kind: verdict.Requirement, Name: "the analysis of " + f.ID}
			switch {
			case !fails(r, &settled, gate):
			case f.IsUnsettled():
				record.Set(item, verdict.Unfinished, "the search ended before it had finished the analysis of "+f.ID+": "+f.Remedy)
			case f.LacksInput():
				record.Set(item, verdict.Unfinished, "the doubtful finding "+f.ID+" needs "+f.Doubt+": "+f.Remedy)
			}
		}
	}
}

func recordInconclusiveRuns(record *verdict.Record, reports []*finding.Report) {
	for _, r := range reports {
		for _, n := range r.NoVerdict {
			item := verdict.Item{Kind: verdict.Scenario, Group: r.Path, Name: scheduleName(r.Scenario, n), Setup: r.Variant}
			record.Set(item, verdict.Unreliable, item.Name+": "+n.Status)
		}
	}
}

// scheduleName names a run without a verdict in the report files.
func scheduleName(scenario string, n finding.NoVerdict) string {
	return fmt.Sprintf("%s, schedule %d", scenario, n.Number)
}

// Fails reports whether some finding of the reports fails a gate.
func Fails(reports []*finding.Report, gate consequence.Level) bool {
	return slices.ContainsFunc(reports, func(r *finding.Report) bool {
		return slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return fails(r, &f, gate) })
	})
}

// fails reports whether a finding of a report is new, neither doubtful nor advice, and bad enough for a gate.
func fails(r *finding.Report, f *finding.Finding, gate consequence.Level) bool {
	reaches := f.Graded().Reaches(gate)
	if gate == consequence.Regression {
		isUpgradeHazard := r.Scenario == ids.UpgradeScenario && f.Graded().Reaches(consequence.WrongStatus)
		isNewOutage := f.IsIntroduced() && f.Graded().Reaches(consequence.Outage)
		reaches = f.IsGuarded() || isUpgradeHazard || isNewOutage
	}
	return f.Known == nil && f.Doubt == "" && !f.IsAdvice() && reaches
}
