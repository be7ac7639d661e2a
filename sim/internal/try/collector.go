package try

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/baseline"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A collector gathers the reports of a session, and merges the failures that have the same ID into one
// finding.
type collector struct {
	baseline []search.Known
	entries  []*entry
	groups   []*group
	// blocked reports that a new finding kept a scenario from being searched, so that no baseline
	// entry can be called gone.
	blocked bool
	unsaved error
	// unfinished describes the failures whose analysis a signal or the time limit has ended.
	unfinished []string
	// waived holds the IDs of the failures that the project's ignore entries hide.
	waived map[string]bool
	// stuck holds, for each scenario whose baseline run was examined, the finding that blames it, or nil.
	stuck map[string]*group
	// suspects holds the schedules with which the search of a scenario begins, by the scenario's name.
	suspects map[string][]fault.Schedule
}

// An entry is what is known about one scenario.
type entry struct {
	// report is the latest search, without its findings.
	report *search.Report
	runs   []page.Run
}

// A group is one finding with all the failures that were merged into it.
type group struct {
	// first is the scenario of finding, which is the first failure.
	first   *entry
	finding search.Finding
	members []member
	// others are the other ways to the finding, and ways tells them apart.
	others []search.Way
	ways   map[way]bool
	// asWritten holds the run of a finding that needed no search, for the report files.
	asWritten []page.Run
}

// A member is a failure as a baseline entry names it.
type member struct{ id, scenario string }

// entry returns the entry of r's scenario. If there is none yet, r becomes its report.
func (c *collector) entry(r *search.Report) *entry {
	i := slices.IndexFunc(c.entries, func(e *entry) bool { return e.report.Scenario == r.Scenario && e.report.Path == r.Path })
	if i < 0 {
		i, c.entries = len(c.entries), append(c.entries, &entry{report: r})
	}
	return c.entries[i]
}

// has reports whether a scenario with this name has run.
func (c *collector) has(scenario string) bool {
	return slices.ContainsFunc(c.entries, func(e *entry) bool { return e.report.Scenario == scenario })
}

// empty reports whether nothing has failed or been inconclusive.
func (c *collector) empty() bool {
	return len(c.groups) == 0 && !slices.ContainsFunc(c.entries, func(e *entry) bool { return len(e.report.NoVerdict) > 0 })
}

// ran records a scenario that passes without faults.
func (c *collector) ran(r *search.Report, runs []page.Run) { c.entry(r).runs = runs }

// searched records the latest search of a scenario.
func (c *collector) searched(r *search.Report) {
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
func (c *collector) failedAsWritten(r *search.Report, f *search.Finding, runs []page.Run) {
	e := c.entry(r)
	e.report.Schedules.Red = 1
	for _, g := range c.groups {
		if g.first == e && g.finding.ID == f.ID && len(g.asWritten) == 0 && len(g.finding.Schedule) == len(f.Schedule) {
			g.asWritten = runs
		}
	}
}

// repeats reports whether a cause is already part of a finding that was first seen elsewhere. The
// search then need not shrink it again.
func (c *collector) repeats(r *search.Report, cause search.Cause) bool {
	id := cause.ID()
	g := c.withID(id)
	if g == nil || cause == (search.Cause{Check: cause.Check}) || g.first == c.entry(r) && g.finding.Cause.ID() == id {
		return false
	}
	c.join(g, member{g.finding.ID, r.Scenario})
	c.join(g, member{id, r.Scenario})
	return true
}

// hasFinding reports whether id is the current ID of a finding.
func (c *collector) hasFinding(id string) bool {
	return slices.ContainsFunc(c.groups, func(g *group) bool { return g.finding.ID == id })
}

func (c *collector) withID(id string) *group {
	for _, g := range c.groups {
		if slices.ContainsFunc(g.members, func(m member) bool { return m.id == id }) {
			return g
		}
	}
	return nil
}

// add records a failure as m. It returns its group, and whether that is new. Former IDs do not merge
// failures, because unrelated mistakes share some. Only a file that was saved earlier is known by such an ID.
func (c *collector) add(r *search.Report, f *search.Finding, m member) (g *group, isNew bool) {
	e := c.entry(r)
	i := slices.IndexFunc(c.groups, func(g *group) bool {
		same := func(other member) bool { return other == m || other.id == m.id && !baseline.NamesCheckOnly(f) }
		if f.File != "" && f.Diagnosis != nil && f.Diagnosis.Mistake.ID() == g.finding.ID {
			return true
		}
		return (g.finding.ID == m.id || f.File != "") && slices.ContainsFunc(g.members, same)
	})
	if isNew = i < 0; isNew {
		i, c.groups = len(c.groups), append(c.groups, &group{first: e, finding: *f, ways: map[way]bool{wayOf(f): true}})
	}
	g = c.groups[i]
	g.addWay(r, f)
	c.join(g, m)
	for _, id := range f.FormerIDs {
		c.join(g, member{id, m.scenario})
	}
	f.Known, f.Diagnosis, g.finding.Diagnosis = g.finding.Known, nil, nil
	return g, isNew
}

// join adds a member to a group. A finding is known if the baseline accepts any of its members.
func (c *collector) join(g *group, m member) {
	if !slices.Contains(g.members, m) {
		g.members = append(g.members, m)
	}
	if i := slices.IndexFunc(c.baseline, func(k search.Known) bool { return k.Covers(m.id, m.scenario) }); i >= 0 && g.finding.Known == nil {
		g.finding.Known = &c.baseline[i]
	}
}

// report returns a copy of r with the findings that its search was the first to show.
func (c *collector) report(r *search.Report) *search.Report {
	return c.withFindings(c.entry(r), func(g *group) bool { return len(g.asWritten) == 0 })
}

func (c *collector) withFindings(e *entry, include func(*group) bool) *search.Report {
	r := *e.report
	r.Findings = []search.Finding{}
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
func (c *collector) reports(everyScenario bool) []*search.Report {
	reports := []*search.Report{}
	for _, e := range c.entries {
		reports = append(reports, c.withFindings(e, func(*group) bool { return true }))
	}
	for _, k := range c.baseline {
		if !c.found(k) && !c.blocked && !c.waived[k.ID] && (everyScenario || k.Scenario != "") {
			baseline.MarkUnfound(k, slices.DeleteFunc(slices.Clone(reports), func(r *search.Report) bool { return !k.Covers(k.ID, r.Scenario) }))
		}
	}
	return reports
}

// found reports whether a baseline entry accepts some failure.
func (c *collector) found(k search.Known) bool {
	return slices.ContainsFunc(c.groups, func(g *group) bool {
		return slices.ContainsFunc(g.members, func(m member) bool { return k.Covers(m.id, m.scenario) })
	})
}

// formerIDs returns the other IDs of the group's failures, sorted.
func (g *group) formerIDs() (ids []string) {
	for _, m := range g.members {
		if m.id != g.finding.ID {
			ids = append(ids, m.id)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
