package try

import (
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/baseline"
	"github.com/vmreplay/vmreplay/sim/report/page"
	"github.com/vmreplay/vmreplay/sim/search"
)

// A collector gathers the reports of a session, and merges failures that have the same cause, the
// same symptom or the same extra write into one finding.
type collector struct {
	baseline []search.Known
	entries  []*entry
	groups   []*group
	// blocked reports that a new finding kept a scenario from being searched, so that no baseline
	// entry can be called gone.
	blocked bool
	unsaved error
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
	symptom symptom
	members []member
	// alsoFields are the other fields that the same mistake gets wrong.
	alsoFields []string
	// alsoTriggers has one trigger for each other type of fault that gives the same failure.
	alsoTriggers []trigger
	// asWritten holds the run of a finding that needed no search, for the report files.
	asWritten []page.Run
}

// A member is a failure as a baseline entry names it.
type member struct{ id, scenario string }

// A symptom identifies what a user would see, independently of the fault that caused it.
type symptom struct{ check, message string }

// volatile matches what differs between two runs with the same symptom: generated name suffixes,
// times and counts.
var volatile = regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{5}\b|[\d.]+(ms|s|m)?\b`)

// symptomOf fingerprints the first sentence of a check's message, including its indented
// continuation lines. It does not depend on the wording.
func symptomOf(check, message string) symptom {
	lines := strings.Split(message, "\n")
	end := 1
	for end < len(lines) && strings.HasPrefix(lines[end], "  ") {
		end++
	}
	sentence := strings.Join(strings.Fields(strings.Join(lines[:end], " ")), " ")
	return symptom{check, volatile.ReplaceAllString(sentence, "")}
}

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
		if i := slices.IndexFunc(r.Findings, func(f search.Finding) bool { return f.ID == g.finding.ID }); g.first == e && i >= 0 {
			g.finding.Runs = r.Findings[i].Runs
		}
	}
}

// failedAsWritten attaches the run of a finding that needed no search.
func (c *collector) failedAsWritten(r *search.Report, f *search.Finding, runs []page.Run) {
	e := c.entry(r)
	e.report.Schedules.Red = 1
	for _, g := range c.groups {
		if g.first == e && g.finding.ID == f.ID {
			g.asWritten = runs
		}
	}
}

// repeats reports whether a cause is already part of a finding that was first seen elsewhere. The
// search then need not shrink it again.
func (c *collector) repeats(r *search.Report, cause search.Cause) bool {
	id := cause.ID()
	g := c.withID(id)
	if g == nil || cause == (search.Cause{Check: cause.Check}) || g.first == c.entry(r) && g.finding.ID == id {
		return false
	}
	c.join(g, member{id, r.Scenario})
	return true
}

func (c *collector) withID(id string) *group {
	for _, g := range c.groups {
		if slices.ContainsFunc(g.members, func(m member) bool { return m.id == id }) {
			return g
		}
	}
	return nil
}

// add records a failure as m. It returns its group, and whether that is new.
func (c *collector) add(r *search.Report, f *search.Finding, m member) (g *group, isNew bool) {
	e, seen := c.entry(r), symptomOf(f.Cause.Check, f.Message)
	i := slices.IndexFunc(c.groups, func(g *group) bool {
		// A failure that needs no fault is never the same bug as one that does.
		return g.symptom == seen && (len(g.finding.Schedule) == 0) == (len(f.Schedule) == 0) || sameWrite(&g.finding, f) || slices.ContainsFunc(g.members, func(other member) bool { return other == m || other.id == m.id && !baseline.NamesCheckOnly(f) })
	})
	if isNew = i < 0; isNew {
		i, c.groups = len(c.groups), append(c.groups, &group{first: e, finding: *f, symptom: seen})
	}
	g = c.groups[i]
	g.addTrigger(f)
	c.join(g, m)
	f.Known = g.finding.Known
	return g, isNew
}

// sameWrite reports whether two failures come from the same extra write in the source code.
func sameWrite(a, b *search.Finding) bool {
	extra := func(f *search.Finding) bool {
		return f.Cause.Difference != nil && !f.Cause.Difference.Omitted && len(f.Code) > 0
	}
	return extra(a) && extra(b) && a.Cause.Check == b.Cause.Check && slices.Equal(a.Code[0].At, b.Code[0].At)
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
			f.Notes = slices.Concat(f.Notes, g.also())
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
		found := slices.ContainsFunc(c.groups, func(g *group) bool {
			return slices.ContainsFunc(g.members, func(m member) bool { return k.Covers(m.id, m.scenario) })
		})
		if !found && !c.blocked && (everyScenario || k.Scenario != "") {
			baseline.MarkUnfound(k, slices.DeleteFunc(slices.Clone(reports), func(r *search.Report) bool { return !k.Covers(k.ID, r.Scenario) }))
		}
	}
	return reports
}
