package page

import (
	"html/template"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// A searchView is what the page of a search shows instead of the failures and the matrix.
type searchView struct {
	*overview.PageSearch
	// Searched is the noun for what Scenarios counts.
	Searched string
	// Each finding is in exactly one of these lists.
	New, Advice, Known, Doubtful, Inconclusive []*findingView
	// Covered is nil if the search has no coverage.
	Covered *coverageView
	// Others are the runs that show no finding.
	Others []entry
}

// A findingView is a finding with what its run shows.
type findingView struct {
	overview.PageFinding
	// Open reports that the entry is expanded when the page opens.
	Open bool
	// Timeline is the anchor of the finding's run, or "" if the page lacks its timeline.
	Timeline template.URL
	// Reference is the anchor of the same test's run without faults, or "".
	Reference template.URL
	// Parting is nil unless the finding is a suite's and has a timeline.
	Parting    *parting
	Comparison *comparison
	Sequence   *sequence
}

// A sourceLine is one line of a finding's excerpt.
type sourceLine struct {
	Number int
	// Indent is apart from Text, so that a long line wraps below its own start.
	Indent, Text string
	Marked       bool
}

// newSearchView joins the findings of a search with their runs. entries[i] belongs to runs[i].
func newSearchView(s *overview.PageSearch, runs []Run, entries []entry) (v *searchView, err error) {
	v = &searchView{PageSearch: s, Searched: "scenario"}
	if slices.ContainsFunc(runs, isOfSuite) {
		v.Searched = "suite"
	}
	for _, f := range s.Findings {
		view, list := &findingView{PageFinding: f, Open: len(s.Findings) == 1}, &v.New
		switch {
		case f.Inconclusive:
			list = &v.Inconclusive
		case f.Doubt != "":
			list = &v.Doubtful
		case f.Known:
			list = &v.Known
		case f.IsAdvice:
			list = &v.Advice
		}
		*list = append(*list, view)
		if i := slices.IndexFunc(runs, func(r Run) bool { return f.ID != "" && r.Cause == f.ID }); i >= 0 {
			view.addRun(runs[i], entries[i])
			if next := i + 1; next < len(runs) && isReferenceOf(runs[next], runs[i]) && entries[next].Bundle >= 0 {
				view.Reference = entries[next].Anchor
				view.Parting = newParting(runs[i], runs[next])
			} else if isOfSuite(runs[i]) && view.Timeline != "" {
				view.Parting = &parting{}
			}
		}
	}
	v.Others = slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.Cause != "" || e.Bundle < 0 })
	if c := s.Coverage; c != nil {
		v.Covered, err = newCoverageView(c, maxSourceBytes)
	}
	return v, err
}

// withChecks returns a copy of a record whose checks have the positions and messages of its result. A search
// removes the files that it has deleted from those.
func withChecks(r *record.Record, checks []report.Check) *record.Record {
	if r == nil || len(r.Checks) != len(checks) {
		return r
	}
	out := *r
	out.Checks = slices.Clone(r.Checks)
	for i, c := range checks {
		out.Checks[i].File, out.Checks[i].Line, out.Checks[i].Message = c.File, c.Line, c.Message
	}
	return &out
}

// addRun adds the differences, the sequence diagram and the link to the timeline.
func (f *findingView) addRun(r Run, e entry) {
	if e.Bundle >= 0 {
		f.Timeline = e.Anchor
	}
	if r.Evidence == nil || len(r.Evidence.Failures) == 0 {
		return
	}
	failure := r.Evidence.Failures[max(slices.IndexFunc(r.Evidence.Failures, func(c overview.PageFailure) bool { return c.Check == f.Check }), 0)]
	f.Comparison = newComparison(failure.Differences)
	if r.Record == nil {
		return
	}
	if i := slices.IndexFunc(r.Record.Checks, func(c record.Check) bool { return c.Name == failure.Check && !c.OK }); i >= 0 {
		f.Sequence = newSequence(selectSteps(r.Record, r.Evidence.Operators, failure, r.Record.Checks[i].At))
	}
}

// SourceLines returns the lines of the excerpt without their common indentation.
func (f *findingView) SourceLines() (all []sourceLine) {
	indent := -1
	for _, line := range f.Source.Lines {
		if n := len(line) - len(strings.TrimLeft(line, "\t")); n < len(line) && (indent < 0 || n < indent) {
			indent = n
		}
	}
	for i, line := range f.Source.Lines {
		number := f.Source.First + i
		text := strings.TrimLeft(line, "\t")
		all = append(all, sourceLine{number, strings.Repeat("\t", max(len(line)-len(text)-indent, 0)), cut(text), number == f.Source.Marked})
	}
	return all
}

// Analysis returns the finding's details, or nil if they only repeat its effect, as the short message of a test does.
func (f *findingView) Analysis() []string {
	if strings.Contains(report.OneLine(strings.Join(f.Effect, " ")), report.OneLine(strings.Join(f.Details, " "))) {
		return nil
	}
	return f.Details
}
