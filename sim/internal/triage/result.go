package triage

import (
	"cmp"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/util/workdir"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/story/fault"
	"github.com/vmreplay/vmreplay/sim/tree"
)

// Result returns the reports, and the runs for the report files. complete reports that the search has covered every
// scenario, so that a baseline entry which was not found is gone. stopped reports that a signal or the time limit
// has ended the search.
func (t *Triage) Result(complete, stopped bool) *explore.Result {
	c := t.Findings
	result := &explore.Result{Unsaved: c.Unsaved, Reports: c.reports(complete)}
	for i, e := range c.entries {
		r := result.Reports[i]
		r.Interrupted = r.Interrupted || stopped
		for _, g := range c.Groups {
			if g.IsIn(r) && len(c.asWritten[g]) > 0 {
				run := c.asWritten[g][0]
				run.Path = cmp.Or(g.Shown.File, r.Path)
				t.Settings.Describe(&run.Result, r, &g.Shown)
				result.Runs = append(result.Runs, run)
			}
		}
		if len(e.runs) > 0 {
			e.runs[0].Baseline, e.runs[0].Replay = r.Baseline(), ""
		}
		result.Runs = append(result.Runs, e.runs...)
	}
	for i := range result.Runs {
		explore.DropTemporary(&result.Runs[i].Result, t.Scratch.Dir)
	}
	result.Runs = explore.NewFirst(result.Runs)
	return result
}

// Passed records a scenario that behaves as expected without faults. r is its run for the report files, or nil.
func (t *Triage) Passed(about *findings.Report, r *simrun.Result) {
	e := t.Findings.entry(about)
	e.runs = nil
	if r != nil {
		e.runs = t.pageRuns(r)
	}
}

// Searched records a search for faults that has ended. Its findings have gone through ReportSearched by then.
// session replays them for the report files.
func (t *Triage) Searched(r *findings.Report, session *explore.Session, start *explore.Start) {
	t.Findings.searched(r)
	for i := range r.NoVerdict {
		t.announceInconclusive(r, &r.NoVerdict[i])
	}
	t.Findings.entry(r).runs = session.Runs(start, t.Findings.report(r))
}

// Inconclusive records a run without faults that hung or was nondeterministic. It ignores one that was aborted.
func (t *Triage) Inconclusive(about *findings.Report, r *simrun.Result) {
	if r.Status == simrun.Aborted {
		return
	}
	e := t.Findings.entry(about)
	n := findings.NoVerdict{Status: string(r.Status), Detail: r.Detail, Schedule: fault.Schedule{}}
	e.report.NoVerdict, e.runs = append(e.report.NoVerdict, n), t.pageRuns(r)
	t.announceInconclusive(about, &n)
}

func (t *Triage) announceInconclusive(r *findings.Report, n *findings.NoVerdict) {
	what, _, _ := strings.Cut(rootcause.Normalize(n.Detail), "\n")
	if t.Log.FirstTime([2]string{n.Status, strings.Join(strings.FieldsFunc(what, func(r rune) bool { return !unicode.IsLetter(r) }), " ")}) {
		t.Log.Finding(r.NoVerdictText(n))
	}
}

// NewReport returns the report of a generated scenario that has only run without faults.
func (t *Triage) NewReport(sc *workload.Scenario) *findings.Report {
	path := filepath.Join(prepare.ScenariosFolder, sc.Name+".yaml")
	if t.Folders.Keep != "" {
		path = filepath.Join(workspace.ScenariosIn(t.Folders.Keep), sc.Name+".yaml")
	}
	r := t.FaultFreeReport(sc.Name, path)
	r.Sample = workdir.Relative(filepath.Join(t.Subject.Operator.Dir, cmp.Or(sc.Sample.From, "go.mod")))
	return r
}

// FaultFreeReport returns the report of a search that consists of the run without faults.
func (t *Triage) FaultFreeReport(name, path string) *findings.Report {
	r := explore.SingleRun(name, path, tree.None, max(t.Settings.Seed, 1))
	r.Module = simrun.SeenFrom(".", cmp.Or(t.Subject.Module(), t.Subject.Operator.Dir))
	return r
}

// pageRuns converts a run for the report files, if any were requested.
func (t *Triage) pageRuns(r *simrun.Result) []page.Run {
	if len(t.Settings.Reports.Files) == 0 {
		return nil
	}
	run := t.Settings.Reports.Run(r)
	run.Replay = "" // it would name a temporary file
	return []page.Run{run}
}
