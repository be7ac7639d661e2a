package explore

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// This file records what a search demands of the author's scenarios, besides the absence of findings. Each function needs
// the result's summary.

// labels begin the sections about a requirement that has not passed.
var labels = map[verdict.ItemResult]string{verdict.Failed: "failed", verdict.Unfinished: "untested", verdict.Unreliable: noVerdict}

// object records a requirement that has not passed, and adds its reason to the summary.
func (r *SessionResult) object(name string, result verdict.ItemResult, reason string) {
	item := verdict.Item{Kind: verdict.Requirement, Name: name, Setup: reason}
	isSame := func(e verdict.Entry) bool { return e.Item == item }
	if slices.ContainsFunc(r.Planned.Entries(), isSame) { // several scenarios may share a fixture
		return
	}
	r.Planned.Set(item, result, reason)
	r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: labels[result], Text: reason, Role: render.Outcome})
}

// RequireTested gives no verdict for each reason that replay.Untested has returned.
func (r *SessionResult) RequireTested(reasons []string) {
	for _, reason := range reasons {
		r.object("every part of the scenarios is tested", verdict.Unfinished, reason)
	}
}

// RequireReached gives no verdict for each "sometimes" that was true in no run of a search. Of a divided search, only the
// merged report can tell.
func (r *SessionResult) RequireReached() {
	for _, report := range r.Reports {
		if len(report.Shards) == report.Of && !report.IsRedAsWritten {
			r.RequireTested(neverReached(report))
		}
	}
}

func neverReached(r *finding.Report) (reasons []string) {
	for _, name := range r.Coverage.NeverReached {
		reasons = append(reasons, fmt.Sprintf("%s: check %q: sometimes was true in none of %s; correct it, search longer, or add allowAbsent: true to the check",
			r.Path, name, render.Plural(r.Schedules.Total(), "schedule")))
	}
	return reasons
}

// requirePlainRun records the run of a scenario without added faults. reports are those of its searches.
func (r *SessionResult) requirePlainRun(start *Seed, plain plainRun, reports []*finding.Report) {
	name := "the plain run of " + start.Scenario.Metadata.Name
	switch {
	case slices.ContainsFunc(reports, endedBeforeFirstRun): // recordSearch has said so
	case plain.replayed == nil:
		r.object(name, verdict.Unfinished, name+" was cut short: give --for more time")
	case plain.replayed.Run.Status != run.Judged:
		r.object(name, verdict.Unreliable, fmt.Sprintf("%s is %s: %s", name, plain.replayed.Run.Status, plain.replayed.Run.Detail))
	case plain.failure != "":
		r.object(name, verdict.Failed, plain.failure)
	default:
		canFail := failedChecks(reports)
		for _, report := range reports {
			canFail = append(canFail, report.Coverage.Supplied...)
		}
		r.RequireTested(replay.Untested(*plain.replayed, canFail...))
	}
}

// requireAsShards records the requirements that the shards of the merged reports have not passed.
func (r *SessionResult) requireAsShards() {
	for _, report := range r.Reports {
		for _, o := range report.Objections {
			for result := range labels { // at most one matches
				if o.Kind == string(verdict.Requirement) && o.Result == result.String() {
					r.object(o.Name, result, o.Reason)
				}
			}
		}
	}
}
