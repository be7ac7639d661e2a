package explore

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// Runs returns the runs that the report files show for one search: the run without faults, and
// the smallest schedule of each finding. It returns nil if no report file was requested.
func (s *Session) Runs(start *Seed, found *finding.Report) []page.Run {
	if len(s.Reports.Files) == 0 {
		return nil
	}
	o := s.Reports.Options(simulator.Options{Seed: s.Seed, Bound: s.Bound})
	if start.Tree != nil {
		var err error
		if o.Runner, err = start.Tree.Runner(start.Variant); err != nil {
			panic("the patch set that was searched is not built: " + err.Error())
		}
	}
	// The scenario's verdicts apply to its own time limits, which a search replaces.
	run := func() *run.Result {
		r := simulator.Run(s.T, start.Scenario, start.Variant, o)
		if r.Status == run.Aborted { // the report still lists the run, without its timeline
			r.Status = run.Judged
		}
		return r
	}
	faultFree := s.Reports.Run(run())
	faultFree.Expected, faultFree.Unexpected, faultFree.Baseline = faultFree.Verdict, "", found.Baseline()
	all := []page.Run{faultFree}
	for i := range found.Findings {
		f := &found.Findings[i]
		o.Schedule = f.Schedule
		r := s.Reports.Run(run(), f.Schedule...)
		s.Describe(&r.Result, found, f)
		all = append(all, r)
	}
	return append(all, inconclusiveRuns(faultFree.Result, found)...)
}

// inconclusiveRuns lists the runs of a search that hung or were nondeterministic. They fail the
// search, so its reports must show them, but running them again would give a different run.
func inconclusiveRuns(faultFree report.Result, found *finding.Report) (all []page.Run) {
	for _, n := range found.NoVerdict {
		all = append(all, page.Run{Result: report.Result{
			Scenario: scheduleName(faultFree.Scenario, n), Path: faultFree.Path, Controller: faultFree.Controller, Variant: faultFree.Variant,
			Verdict: report.Fail, Expected: report.Pass, Status: n.Status, Detail: n.Detail, Schedule: n.Narrative(),
		}})
	}
	return all
}

// Describe adds the search's analysis to the run of a finding. A finding that does not fail the search is
// marked as expected, so that the report files agree with the exit code.
func (s *Session) Describe(r *report.Result, found *finding.Report, f *finding.Finding) {
	r.Scenario += ", " + f.ID
	r.Detail, r.Cause, r.Why, r.Baseline = f.Title(), f.ID, f.Why, f.Baseline()
	r.Doubt = found.View(f).DoubtLines()
	if f.IsAdvice() {
		r.Advice = "advice, which fails nothing: " + f.Title()
	}
	r.CodeFile, r.CodeLine = found.Line(f)
	r.Replay = cmp.Or(found.ReplayCommand(f), found.View(f).Elsewhere)
	r.Verdict = report.Fail
	r.Expected = report.Pass
	r.Unexpected = render.TitleOf(found.View(f))
	if !fails(found, f, s.FailOn) {
		r.Expected, r.Unexpected = report.Fail, ""
	} else if s.Baseline != "" {
		r.Unexpected = "new: " + r.Unexpected
	}
}

// NewFirst moves the runs that fail a search to the front.
func NewFirst(runs []page.Run) []page.Run {
	fresh := slices.DeleteFunc(slices.Clone(runs), page.Run.AsExpected)
	return append(fresh, slices.DeleteFunc(runs, func(r page.Run) bool { return !r.AsExpected() })...)
}

// SingleRun returns the report of a search that consists of the run without faults.
func SingleRun(scenario, path, variant string, seed uint64) *finding.Report {
	none := []string{}
	return &finding.Report{
		Scenario: scenario, Path: path, Variant: variant, Seed: seed, Budget: 1, Depth: 1, Bound: OperatorBound.String(), Shards: []int{1}, Of: 1,
		Schedules: finding.PhaseCounts{Written: 1}, PCT: finding.PCT{Depth: 1}, NeverApplied: none, NoVerdict: []finding.NoVerdict{},
		Coverage: finding.SearchCoverage{PerturbedPoints: none, Decisions: none, Rules: none, States: none, Judged: none, NeverJudged: none, NeverReached: none},
	}
}
