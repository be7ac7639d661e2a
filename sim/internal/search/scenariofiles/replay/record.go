package replay

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Plan returns a record that expects a result for each of the cases.
func Plan(cases []scenariofiles.PlannedRun) *verdict.Record {
	record := verdict.NewRecord()
	for _, c := range cases {
		record.Plan(PlannedItem(c.Scenario, c.Variant))
	}
	return record
}

// PlannedItem returns the item of a record that stands for the run of a scenario under a variant.
func PlannedItem(s *run.LoadedScenario, variant string) verdict.Item {
	return ItemOf(report.Result{Scenario: s.Metadata.Name, Path: s.Pos.File, Variant: variant})
}

// ItemOf returns the work of which r is the result.
func ItemOf(r report.Result) verdict.Item {
	return verdict.Item{Kind: verdict.Scenario, Group: r.Path, Name: r.Scenario, Setup: r.Variant}
}

// RecordResults records for each run whether it has its expected verdict.
func RecordResults(record *verdict.Record, results ...report.Result) {
	for _, r := range results {
		record.Set(ItemOf(r), resultOf(r), "")
	}
}

func resultOf(r report.Result) verdict.ItemResult {
	switch {
	case isUnreliable(r):
		return verdict.Unreliable
	case r.IsUntested:
		return verdict.Unfinished
	case !r.AsExpected():
		return verdict.Failed
	}
	return verdict.Passed
}

func isUnreliable(r report.Result) bool {
	return r.Status == report.Hung || r.Status == report.Nondeterministic
}
