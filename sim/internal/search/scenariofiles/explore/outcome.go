package explore

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A JSONOutcome is the record of a command as its JSON shows it.
type JSONOutcome struct {
	// OK reports that the exit code is 0.
	OK         bool                `json:"ok"`
	Objections []finding.Objection `json:"objections,omitempty"`
}

// Conclude makes the reports and the headline of a result say what the command's record does.
func (r *SessionResult) Conclude(record *verdict.Record) {
	r.Outcome = JSONOutcome{OK: record.Passed()}
	for _, e := range record.Objections() {
		objection := finding.Objection{Kind: string(e.Kind), Name: e.Name, Result: e.Result.String(), Reason: e.Explain()}
		r.Outcome.Objections = append(r.Outcome.Objections, objection)
	}
	for _, report := range r.Reports {
		report.Objections = nil // those of a shard
	}
	if len(r.Reports) > 0 {
		r.Reports[0].Objections = r.Outcome.Objections
	}
	r.Summary.Remarks = append(r.Summary.Remarks, remarksOn(record)...)
	hasVerdict := record.Result() != verdict.Unfinished && record.Result() != verdict.NotStarted
	if !hasVerdict && !strings.Contains(r.Summary.Headline(), noVerdict) { // say it only once
		r.Summary.Remarks = append(r.Summary.Remarks, noVerdict)
	}
}

// WriteSARIF writes the findings of a concluded result, and its other objections.
func (r *SessionResult) WriteSARIF(w io.Writer) error {
	var problems []string
	for _, objection := range r.Outcome.Objections {
		if objection.Kind != string(verdict.Finding) {
			problems = append(problems, objection.Reason)
		}
	}
	return finding.SARIF(w, r.Reports, problems)
}

const noVerdict = "no verdict"

// remarksOn returns the clauses of a headline for the objections that are neither findings nor inconclusive runs, which the
// headline counts itself.
func remarksOn(record *verdict.Record) (remarks []string) {
	for _, e := range record.Objections() {
		switch {
		case e.Result == verdict.Rejected:
			remarks = append(remarks, "the command ends with an error")
		case e.Kind == verdict.Requirement && e.Result == verdict.Failed:
			remarks = append(remarks, e.Name+" fails")
		}
	}
	if n := record.Count(verdict.Scenario).NotStarted; n > 0 {
		remarks = append(remarks, render.Plural(n, "planned scenario")+" did not run")
	}
	if n := record.Count(verdict.Search).NotStarted; n > 0 {
		remarks = append(remarks, fmt.Sprintf("%d of the planned searches did not start", n))
	}
	return slices.Compact(remarks)
}

// Require records a condition on the command as a whole. If it has not passed, the summary gets a section with the reason.
func (r *SessionResult) Require(name string, result verdict.ItemResult, reason string) {
	if result == verdict.Passed {
		reason = ""
	} else {
		r.Summary.Sections = append(r.Summary.Sections, render.Section{Label: string(render.Short), Text: reason, Role: render.Outcome})
	}
	r.Planned.Set(verdict.Item{Kind: verdict.Requirement, Name: name}, result, reason)
}
