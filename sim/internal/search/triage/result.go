package triage

import (
	"cmp"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Result returns the reports, and the runs for the report files. complete reports that the search has covered every
// scenario, so that a baseline entry which was not found is gone. stopped reports that a signal or the time limit
// has ended the search. describe adds the analysis of a finding to its run.
func (t *Triage) Result(complete, stopped bool, describe func(*report.Result, *finding.Report, *finding.Finding)) (reports []*finding.Report, runs []page.Run) {
	c := t.Findings
	reports = c.reports(complete)
	for i, e := range c.entries {
		r := reports[i]
		r.Interrupted = r.Interrupted || stopped
		for _, g := range c.Groups {
			if g.IsIn(r) && len(c.asWritten[g]) > 0 {
				run := c.asWritten[g][0]
				run.Path = cmp.Or(g.Shown.File, r.Path)
				describe(&run.Result, r, &g.Shown)
				runs = append(runs, run)
			}
		}
		if len(e.runs) > 0 {
			e.runs[0].Baseline, e.runs[0].Replay = r.Baseline(), ""
		}
		runs = append(runs, e.runs...)
	}
	for i := range runs {
		finding.DropTemporary(&runs[i].Result, t.TempDir)
	}
	return reports, runs
}

// Passed records a scenario that behaves as expected without faults. r is its run for the report files, or nil.
func (t *Triage) Passed(about *finding.Report, r *run.Result) {
	e := t.Findings.entry(about)
	e.runs = nil
	if r != nil {
		e.runs = t.Workspace.PageRuns(r)
	}
}

// Searched records a search for faults that has ended. Its findings have gone through Report by then.
// replay runs them again for the report files.
func (t *Triage) Searched(r *finding.Report, replay func(*finding.Report) []page.Run) {
	t.Findings.searched(r)
	for i := range r.NoVerdict {
		t.announceInconclusive(r, &r.NoVerdict[i])
	}
	t.Findings.entry(r).runs = replay(t.Findings.report(r))
}

// Inconclusive records a run without faults that hung or was nondeterministic. It ignores one that was aborted.
func (t *Triage) Inconclusive(about *finding.Report, r *run.Result) {
	if r.Status == run.Aborted {
		return
	}
	e := t.Findings.entry(about)
	n := finding.NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: fault.Schedule{}}
	e.report.NoVerdict, e.runs = append(e.report.NoVerdict, n), t.Workspace.PageRuns(r)
	t.announceInconclusive(about, &n)
}

func (t *Triage) announceInconclusive(r *finding.Report, n *finding.NoVerdict) {
	what, _, _ := strings.Cut(cause.Normalize(n.Detail), "\n")
	if t.Log.FirstTime([2]string{n.Status, strings.Join(strings.FieldsFunc(what, func(r rune) bool { return !unicode.IsLetter(r) }), " ")}) {
		t.Log.Finding(r.NoVerdictText(n))
	}
}
