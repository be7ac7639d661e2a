package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// maxNamed is how many of the items that never started a report names.
const maxNamed = 10

// Agree returns the runs that the reports of a command list. They are all as expected exactly if the record passes, so no
// report contradicts the exit code. Agree changes nothing if it is applied again.
func Agree(runs []page.Run, record *verdict.Record) []page.Run {
	if !record.Passed() {
		return slices.Concat(runs, Unlisted(runs, record))
	}
	runs = slices.Clone(runs)
	for i := range runs {
		if !runs[i].AsExpected() {
			accept(&runs[i].Result)
		}
	}
	return runs
}

// accept marks a failure as expected that the command lets pass, such as a finding that --update-baseline has added.
func accept(r *report.Result) {
	note := "this does not fail the command: " + cmp.Or(r.Unexpected, r.Status, r.Verdict)
	r.Baseline = slices.Concat(r.Baseline, []string{note})
	r.Expected = r.Verdict
	r.Unexpected = ""
	if isUnreliable(*r) {
		r.Status = ""
	}
}

// Unlisted returns a failed run for each objection of a record that none of the runs represents, such as a coverage below
// the minimum. The items of one kind that never started share a run, because an interrupt may leave hundreds.
func Unlisted(runs []page.Run, record *verdict.Record) (added []page.Run) {
	unexpected := slices.DeleteFunc(page.Results(runs), report.Result.AsExpected)
	for _, e := range joinNotStarted(objectionsOf(record)) {
		isListed := slices.ContainsFunc(unexpected, func(r report.Result) bool { return represents(r, e) })
		if !isListed {
			added = append(added, page.Run{Result: resultFor(e)})
		}
	}
	return added
}

// objectionsOf returns at least one objection for a record that does not pass.
func objectionsOf(record *verdict.Record) []verdict.Entry {
	if len(record.Entries()) == 0 {
		item := verdict.Item{Kind: verdict.Requirement, Name: "something is tested"}
		return []verdict.Entry{{Item: item, Result: verdict.Unfinished, Reason: "no verdict: nothing was tested"}}
	}
	return record.Objections()
}

// joinNotStarted replaces the entries that never started, and have no reason of their own, with one entry for each kind.
func joinNotStarted(entries []verdict.Entry) (joined []verdict.Entry) {
	names := map[verdict.Kind][]string{}
	for _, e := range entries {
		if e.Result == verdict.NotStarted && e.Reason == "" {
			names[e.Kind] = append(names[e.Kind], e.Name)
		} else {
			joined = append(joined, e)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(names)) {
		count := len(names[kind])
		distinct := slices.Compact(names[kind]) // a scenario has an item for each variant
		listed := strings.Join(distinct[:min(len(distinct), maxNamed)], ", ")
		if len(distinct) > maxNamed {
			listed += " and others"
		}
		item := verdict.Item{Kind: verdict.Requirement, Name: "every planned " + string(kind) + " starts"}
		joined = append(joined, verdict.Entry{Item: item, Reason: fmt.Sprintf("%d did not start: %s", count, listed)})
	}
	return joined
}

// represents reports whether an unexpected run shows an objection.
func represents(r report.Result, e verdict.Entry) bool {
	switch {
	case r.Unexpected == e.Explain():
		return true
	case e.Kind == verdict.Finding && r.Cause != "":
		return r.Cause == e.Name
	case r.IsTest && r.Controller == e.Group && r.Scenario == e.Name:
		return true
	}
	return ItemOf(r) == e.Item
}

func resultFor(e verdict.Entry) report.Result {
	r := report.Result{
		IsTest: true, Controller: "vmreplay", Scenario: e.Item.String(), Variant: string(e.Kind),
		Verdict: report.Fail, Expected: report.Pass, Unexpected: e.Explain(),
	}
	if e.Kind == verdict.Scenario || e.Kind == verdict.Search {
		r.Path = e.Group
	}
	return r
}
