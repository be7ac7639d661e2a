package try

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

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
				run.Path, run.Checks = cmp.Or(g.finding.File, r.Path), withoutTemporary(run.Checks, s.files.temp)
				s.searcher.Describe(&run.Result, r, &g.finding)
				result.Runs = append(result.Runs, run)
			}
		}
		if len(e.runs) > 0 {
			e.runs[0].Baseline, e.runs[0].Replay = r.Baseline(), ""
		}
		result.Runs = append(result.Runs, e.runs...)
	}
	result.Runs = explore.NewFirst(result.Runs)
	return result
}

// withoutTemporary drops the positions in files that are deleted when the session ends.
func withoutTemporary(checks []report.Check, temp string) []report.Check {
	checks = slices.Clone(checks)
	for i, c := range checks {
		if strings.HasPrefix(c.File, temp) {
			checks[i].File, checks[i].Line = "", 0
		}
	}
	return checks
}

// summarize lists the findings and the baseline entries that are gone, and suggests what to do next.
func (s *session) summarize(reports []*search.Report) {
	var lines []string
	fresh, schedules := 0, 0
	for _, g := range s.findings.groups {
		state := "known"
		if g.finding.Known == nil {
			state = "new"
			fresh++
		}
		lines = append(lines, fmt.Sprintf("%s  %-5s  %s", g.finding.ID, state, g.finding.Summary()))
		for _, line := range g.also() {
			lines = append(lines, "                 "+line)
		}
	}
	for _, r := range reports {
		schedules += r.Schedules.Total()
		lines = append(lines, r.Baseline()...)
	}
	text := "nothing was found"
	if n := len(s.findings.groups); n > 0 {
		text = fmt.Sprintf("%s, %d known", finding.Plural(fresh, "new finding"), n-fresh)
	}
	if slices.ContainsFunc(reports, func(r *search.Report) bool { return len(r.NoVerdict) > 0 }) {
		text += ", but some runs were inconclusive"
	}
	if s.clock.expired {
		text += " within the time limit"
	} else if s.interrupted() {
		text += " before the interrupt"
	}
	s.notify(Done, fmt.Sprintf("%s (%s, %s)", text, finding.Plural(len(reports), "scenario"), finding.Plural(schedules, "schedule")), lines...)
	if len(s.files.exported) > 0 {
		s.notify(Wrote, "the scenarios to "+scenariosIn(s.files.keep)+"; to run them:", s.replayCommand(scenariosIn(s.files.keep)))
	}
	if fresh == 0 || s.Search.UpdateBaseline {
		return
	}
	if s.files.found == "" && slices.ContainsFunc(s.findings.groups, func(g *group) bool { return g.finding.Known == nil && g.finding.File == "" }) {
		folder := "vmreplay"
		if s.project.Findings != "" {
			folder = s.files.home
		}
		s.notifyf(Next, "add --keep %s to save each finding as a regression test that you can replay", folder)
	}
	if s.Search.Baseline != "" {
		s.notify(Next, "fix the new findings, or accept them with --update-baseline")
	} else if s.tree == nil {
		s.notify(Next, "vmreplay init sets up a CI check for pull requests")
	}
}
