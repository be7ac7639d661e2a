package triage

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
)

// Findings holds the findings of a command, with the report of each scenario and the runs for the report files.
type Findings struct {
	finding.Set
	// Blocked reports that some scenario was not searched, for example because of a new finding. No baseline
	// entry can then be called gone.
	Blocked bool
	// Unsaved holds the errors that fail the command only after the findings are reported.
	Unsaved error
	// Waived holds the IDs of the failures that the project's ignore entries hide.
	Waived map[string]bool

	entries []*entry
	// asWritten holds the run of each finding that needed no search.
	asWritten map[*finding.Group][]page.Run
	// kin holds the ID of the first finding with each kinship.
	kin map[kinship]string
	// announced counts the findings that have a number.
	announced int
}

// An entry is what is known about one scenario.
type entry struct {
	// report is the latest search, without its findings.
	report *finding.Report
	runs   []page.Run
}

// entry returns the entry of r's scenario. If there is none yet, r becomes its report.
func (c *Findings) entry(r *finding.Report) *entry {
	i := slices.IndexFunc(c.entries, func(e *entry) bool { return e.report.Scenario == r.Scenario && e.report.Path == r.Path })
	if i < 0 {
		i, c.entries = len(c.entries), append(c.entries, &entry{report: r})
	}
	return c.entries[i]
}

// Has reports whether a scenario with this name has run.
func (c *Findings) Has(scenario string) bool {
	return slices.ContainsFunc(c.entries, func(e *entry) bool { return e.report.Scenario == scenario })
}

// Empty reports whether nothing has failed or been inconclusive.
func (c *Findings) Empty() bool {
	return len(c.Groups) == 0 && !slices.ContainsFunc(c.entries, func(e *entry) bool { return len(e.report.NoVerdict) > 0 })
}

// searched records the latest search of a scenario.
func (c *Findings) searched(r *finding.Report) {
	c.entry(r).report = r
	for _, g := range c.Groups {
		runs := 0
		for i := range r.Findings {
			if r.Findings[i].ID == g.Shown.ID {
				runs += r.Findings[i].Runs
			}
		}
		if g.IsIn(r) && runs > 0 {
			g.Shown.Runs = runs
		}
	}
}

// failedAsWritten attaches the run of a finding that needed no search.
func (c *Findings) failedAsWritten(r *finding.Report, f *finding.Finding, runs []page.Run) {
	c.entry(r).report.Schedules.Red = 1
	if c.asWritten == nil {
		c.asWritten = map[*finding.Group][]page.Run{}
	}
	for _, g := range c.Groups {
		if g.IsIn(r) && g.Shown.ID == f.ID && len(c.asWritten[g]) == 0 && len(g.Shown.Schedule) == len(f.Schedule) {
			c.asWritten[g] = runs
		}
	}
}

// Repeats reports whether a cause is already part of a finding that was first seen elsewhere. The
// search then need not shrink it again. A doubtful finding does not count, because this failure may settle the doubt.
func (c *Findings) Repeats(r *finding.Report, found cause.Cause) bool {
	id := found.ID()
	g := c.WithID(id)
	if g == nil || g.Shown.Doubt != "" || found == (cause.Cause{Check: found.Check}) || g.IsIn(c.entry(r).report) && g.Shown.Cause.ID() == id {
		return false
	}
	c.Attribute(g, r.Scenario, g.Shown.ID, id)
	return true
}

// NeedsNoControl reports whether a failure can neither settle a doubt nor raise a rank.
func (c *Findings) NeedsNoControl(f *finding.Finding) bool {
	g := c.WithID(f.ID)
	return g != nil && g.Shown.Doubt == "" && g.Shown.Graded() >= f.Graded()
}

// add is Set.Add. If the failure replaces the evidence of a finding, add forgets the runs of the earlier evidence.
func (c *Findings) add(r *finding.Report, f *finding.Finding, scenario string) (*finding.Group, finding.SetUpdate) {
	c.entry(r)
	g, change := c.Add(r, f, scenario)
	if change == finding.DoubtSettled || change == finding.Worse {
		delete(c.asWritten, g)
		for _, e := range c.entries {
			e.runs = slices.DeleteFunc(e.runs, func(run page.Run) bool { return run.Cause == g.Shown.ID })
		}
	}
	return g, change
}

// report returns a copy of r with the findings that its search was the first to show.
func (c *Findings) report(r *finding.Report) *finding.Report {
	return c.withFindings(c.entry(r), func(g *finding.Group) bool { return len(c.asWritten[g]) == 0 })
}

func (c *Findings) withFindings(e *entry, include func(*finding.Group) bool) *finding.Report {
	r := *e.report
	r.Findings = []finding.Finding{}
	for _, g := range c.Groups {
		if g.IsIn(e.report) && include(g) {
			r.Findings = append(r.Findings, g.Merged())
		}
	}
	return &r
}

// reports returns one report per scenario. With everyScenario, baseline entries that hold for all
// scenarios can be called gone.
func (c *Findings) reports(everyScenario bool) []*finding.Report {
	reports := []*finding.Report{}
	for _, e := range c.entries {
		reports = append(reports, c.withFindings(e, func(*finding.Group) bool { return true }))
	}
	for _, k := range c.Baseline {
		if !c.Found(k) && !c.Blocked && !c.Waived[k.ID] && (everyScenario || k.Scenario != "") {
			finding.MarkUnfound(k, slices.DeleteFunc(slices.Clone(reports), func(r *finding.Report) bool { return !k.Covers(k.ID, r.Scenario) }))
		}
	}
	return reports
}
