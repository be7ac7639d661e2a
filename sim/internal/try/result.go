package try

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
)

// result returns the reports of the session, and the runs for the report files.
func (s *session) result() *explore.Result {
	c := &s.findings
	result := &explore.Result{Unsaved: c.unsaved, Reports: c.reports(len(s.Choice.Kinds) == 0 && !s.interrupted() && !s.clock.expired && s.Search.Histories == HistoriesByBudget)}
	for i, e := range c.entries {
		r := result.Reports[i]
		r.Interrupted = r.Interrupted || s.clock.expired || s.interrupted()
		for _, g := range c.groups {
			if g.first == e && len(g.asWritten) > 0 {
				run := g.asWritten[0]
				run.Path = cmp.Or(g.finding.File, r.Path)
				s.searcher.Describe(&run.Result, r, &g.finding)
				result.Runs = append(result.Runs, run)
			}
		}
		if len(e.runs) > 0 {
			e.runs[0].Baseline, e.runs[0].Replay = r.Baseline(), ""
		}
		result.Runs = append(result.Runs, e.runs...)
	}
	for i := range result.Runs {
		explore.DropTemporary(&result.Runs[i].Result, s.files.temp)
	}
	result.Runs = explore.NewFirst(result.Runs)
	return result
}

// summarize sets the summary of a result: the findings by rank, the coverage, the guesses, and what to do next.
func (s *session) summarize(result *explore.Result) {
	summary := search.Summarize(result.Reports)
	result.Summary, summary.Stopped = summary, explore.StoppedBy(s.interrupted() && !s.clock.expired, s.clock.expired)
	summary.Sections = s.sections(s.reportUnfinished, s.reportCoverage, s.reportGuesses, s.reportKeptEntries, s.reportExported) // those of single scenarios are about checks that try chose
	summary.Nothing = s.verdictWithoutFindings()
	result.Shortfall, _ = s.shortfall()
	if fresh, _, _ := summary.Counts(); fresh == 0 || s.Search.UpdateBaseline {
		return
	}
	summary.SuggestReplay(true)
	s.suggestKeep(result)
	s.suggestKeptTest(result)
	if s.Search.Baseline != "" {
		summary.Next = append(summary.Next, "fix the new findings, or accept them with --update-baseline")
	} else if s.tree == nil {
		summary.Next = append(summary.Next, "vmreplay init sets up a CI check for pull requests")
	}
}

// suggestKeep adds the flag that keeps new findings to the summary, unless they are kept.
func (s *session) suggestKeep(result *explore.Result) {
	if s.files.found != "" || !slices.ContainsFunc(result.Reports, hasUnkeptFinding) {
		return
	}
	folder := "vmreplay"
	if s.project.Findings != "" {
		folder = s.files.home
	}
	result.Summary.Next = append(result.Summary.Next, "add --keep "+report.Quote(folder)+" to keep each finding as a regression test")
}

// suggestKeptTest adds the command that runs the kept findings to the summary, if a plain vmreplay run does not start
// the operator as this session does.
func (s *session) suggestKeptTest(result *explore.Result) {
	if s.files.found == "" || s.installing || s.projectIsCurrent() || len(result.Summary.Findings) == 0 {
		return
	}
	text := s.replayCommand(s.files.found) + " runs the kept regression tests"
	if s.files.found == s.Search.Out { // that folder has other files too
		text = s.replayCommand("FILE") + " runs a regression test of " + s.files.found
	}
	if s.tree != nil {
		text += "; without --trees, the operator starts as " + s.project.Path + " says, and they may pass"
	}
	result.Summary.Next = append(result.Summary.Next, text)
}

func hasUnkeptFinding(r *search.Report) bool {
	return slices.ContainsFunc(r.Findings, func(f search.Finding) bool { return f.Known == nil && f.File == "" })
}

// sections returns the notices of the given functions as sections of the summary, instead of announcing them.
func (s *session) sections(reports ...func()) (all []finding.Section) {
	announce := s.OnNotice
	defer func() { s.OnNotice = announce }()
	s.OnNotice = func(n Notice) {
		all = append(all, finding.Section{Label: string(n.Topic), Text: n.Text, Details: n.Details})
	}
	for _, run := range reports {
		run()
	}
	return all
}

// reportKeptEntries names the baseline entries that were not found by a search which cannot call them gone.
func (s *session) reportKeptEntries() {
	var ids []string
	for _, k := range s.findings.baseline {
		if k.Scenario == "" && !s.findings.found(k) {
			ids = append(ids, k.ID)
		}
	}
	if len(ids) > 0 && (len(s.Choice.Kinds) > 0 || s.Search.Histories != HistoriesByBudget) {
		s.notifyf(Kept, "%s in the baseline, though not found: only a search without --kind and --histories calls an entry gone", listed(ids))
	}
}

func (s *session) reportExported() {
	if len(s.files.exported) > 0 {
		s.notify(Wrote, "the scenarios to "+scenariosIn(s.files.keep)+"; to run them:", s.replayCommand(scenariosIn(s.files.keep)))
	}
}
