package triage

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/faults/baseline"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

// Findings holds the report of each scenario, and merges the failures that have the same ID into one finding.
type Findings struct {
	// Baseline lists the findings that the user has accepted.
	Baseline []faults.Known
	// Blocked reports that some scenario was not searched, for example because of a new finding. No baseline
	// entry can then be called gone.
	Blocked bool
	// Unsaved holds the errors that fail the command only after the findings are reported.
	Unsaved error
	// Unfinished describes the failures whose analysis a signal or the time limit has ended.
	Unfinished []string
	// Waived holds the IDs of the failures that the project's ignore entries hide.
	Waived map[string]bool

	entries []*entry
	groups  []*Group
}

// An entry is what is known about one scenario.
type entry struct {
	// report is the latest search, without its findings.
	report *faults.Report
	runs   []page.Run
}

// A Group is one finding with all the failures that were merged into it.
type Group struct {
	// first is the scenario of finding, which is the first failure.
	first   *entry
	finding faults.Finding
	members []member
	// others are the other ways to the finding, and ways tells them apart.
	others []faults.Way
	ways   map[way]bool
	// asWritten holds the run of a finding that needed no search, for the report files.
	asWritten []page.Run
}

// A member is a failure as a baseline entry names it.
type member struct{ id, scenario string }

// entry returns the entry of r's scenario. If there is none yet, r becomes its report.
func (c *Findings) entry(r *faults.Report) *entry {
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
	return len(c.groups) == 0 && !slices.ContainsFunc(c.entries, func(e *entry) bool { return len(e.report.NoVerdict) > 0 })
}

// searched records the latest search of a scenario.
func (c *Findings) searched(r *faults.Report) {
	e := c.entry(r)
	e.report = r
	for _, g := range c.groups {
		runs := 0
		for i := range r.Findings {
			if r.Findings[i].ID == g.finding.ID {
				runs += r.Findings[i].Runs
			}
		}
		if g.first == e && runs > 0 {
			g.finding.Runs = runs
		}
	}
}

// failedAsWritten attaches the run of a finding that needed no search.
func (c *Findings) failedAsWritten(r *faults.Report, f *faults.Finding, runs []page.Run) {
	e := c.entry(r)
	e.report.Schedules.Red = 1
	for _, g := range c.groups {
		if g.first == e && g.finding.ID == f.ID && len(g.asWritten) == 0 && len(g.finding.Schedule) == len(f.Schedule) {
			g.asWritten = runs
		}
	}
}

// Repeats reports whether a cause is already part of a finding that was first seen elsewhere. The
// search then need not shrink it again. A doubtful finding does not count, because this failure may prove it.
func (c *Findings) Repeats(r *faults.Report, cause faults.Cause) bool {
	id := cause.ID()
	g := c.WithID(id)
	if g == nil || g.finding.Doubt != "" || cause == (faults.Cause{Check: cause.Check}) || g.first == c.entry(r) && g.finding.Cause.ID() == id {
		return false
	}
	c.join(g, member{g.finding.ID, r.Scenario})
	c.join(g, member{id, r.Scenario})
	return true
}

// HasFinding reports whether id is the current ID of a finding that is not doubtful.
func (c *Findings) HasFinding(id string) bool {
	return slices.ContainsFunc(c.groups, func(g *Group) bool { return g.finding.ID == id && g.finding.Doubt == "" })
}

// WithID returns the finding that has a failure with this current or former ID, or nil.
func (c *Findings) WithID(id string) *Group {
	for _, g := range c.groups {
		if slices.ContainsFunc(g.members, func(m member) bool { return m.id == id }) {
			return g
		}
	}
	return nil
}

// add records a failure as m, and returns its group and whether that group is new. A shared former ID does not merge
// two failures, because unrelated mistakes may have had the same ID. The exception is a file that an earlier release
// saved, which is known only by its former ID. A group also counts as new when the failure proves a doubtful finding, and
// takes its place.
func (c *Findings) add(r *faults.Report, f *faults.Finding, m member) (g *Group, isNew bool) {
	e := c.entry(r)
	i := slices.IndexFunc(c.groups, func(g *Group) bool {
		same := func(other member) bool { return other == m || other.id == m.id && !baseline.NamesCheckOnly(f) }
		if f.File != "" && f.Diagnosis != nil && f.Diagnosis.Mistake.ID() == g.finding.ID {
			return true
		}
		return (g.finding.ID == m.id || f.File != "") && slices.ContainsFunc(g.members, same)
	})
	isNew = i < 0
	if isNew {
		i, c.groups = len(c.groups), append(c.groups, &Group{first: e, finding: *f, ways: map[way]bool{wayOf(f): true}})
	}
	g = c.groups[i]
	switch {
	case g.finding.Doubt != "" && f.Doubt == "":
		known := g.finding.Known
		*g, isNew = Group{first: e, finding: *f, members: g.members, ways: map[way]bool{wayOf(f): true}}, true
		g.finding.Known = known
	case g.finding.Doubt != "" || f.Doubt == "":
		g.addWay(r, f)
	}
	c.join(g, m)
	for _, id := range f.FormerIDs {
		c.join(g, member{id, m.scenario})
	}
	f.Known, f.Diagnosis, g.finding.Diagnosis = g.finding.Known, nil, nil
	return g, isNew
}

// join adds a member to a group. A finding is known if the baseline accepts any of its members.
func (c *Findings) join(g *Group, m member) {
	if !slices.Contains(g.members, m) {
		g.members = append(g.members, m)
	}
	if i := slices.IndexFunc(c.Baseline, func(k faults.Known) bool { return k.Covers(m.id, m.scenario) }); i >= 0 && g.finding.Known == nil {
		g.finding.Known = &c.Baseline[i]
	}
}

// report returns a copy of r with the findings that its search was the first to show.
func (c *Findings) report(r *faults.Report) *faults.Report {
	return c.withFindings(c.entry(r), func(g *Group) bool { return len(g.asWritten) == 0 })
}

func (c *Findings) withFindings(e *entry, include func(*Group) bool) *faults.Report {
	r := *e.report
	r.Findings = []faults.Finding{}
	for _, g := range c.groups {
		if g.first == e && include(g) {
			f := g.finding
			f.Also, f.FormerIDs = g.others, g.formerIDs()
			r.Findings = append(r.Findings, f)
		}
	}
	return &r
}

// reports returns one report per scenario. With everyScenario, baseline entries that hold for all
// scenarios can be called gone.
func (c *Findings) reports(everyScenario bool) []*faults.Report {
	reports := []*faults.Report{}
	for _, e := range c.entries {
		reports = append(reports, c.withFindings(e, func(*Group) bool { return true }))
	}
	for _, k := range c.Baseline {
		if !c.Found(k) && !c.Blocked && !c.Waived[k.ID] && (everyScenario || k.Scenario != "") {
			baseline.MarkUnfound(k, slices.DeleteFunc(slices.Clone(reports), func(r *faults.Report) bool { return !k.Covers(k.ID, r.Scenario) }))
		}
	}
	return reports
}

// Found reports whether a baseline entry accepts some failure.
func (c *Findings) Found(k faults.Known) bool {
	return slices.ContainsFunc(c.groups, func(g *Group) bool {
		return slices.ContainsFunc(g.members, func(m member) bool { return k.Covers(m.id, m.scenario) })
	})
}

// formerIDs returns the other IDs of the group's failures, sorted.
func (g *Group) formerIDs() (ids []string) {
	for _, m := range g.members {
		if m.id != g.finding.ID {
			ids = append(ids, m.id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// LeaveUnfinished records that a check has failed in a scenario, and that the failure did not become a finding.
func (c *Findings) LeaveUnfinished(scenario, check string) {
	if line := explore.UnfinishedFailure(scenario, check); !slices.Contains(c.Unfinished, line) {
		c.Unfinished = append(c.Unfinished, line)
	}
}

// All returns the first failure of each finding.
func (c *Findings) All() (all []*faults.Finding) {
	for _, g := range c.groups {
		all = append(all, &g.finding)
	}
	return all
}

// Drop removes the findings with the given IDs.
func (c *Findings) Drop(ids map[string]bool) {
	c.groups = slices.DeleteFunc(c.groups, func(g *Group) bool { return ids[g.finding.ID] })
}

// Attribute records that a failure of a scenario is a consequence of the finding g. A baseline entry for that failure
// then accepts g.
func (c *Findings) Attribute(g *Group, cause faults.Cause, scenario string) {
	c.join(g, member{cause.ID(), scenario})
}
