package finding

import (
	"slices"
	"strings"
)

// A Set merges the failures that have the same ID into one finding. The zero value is empty.
type Set struct {
	// Baseline lists the findings that the user has accepted.
	Baseline []Known
	// Groups holds the findings in the order of their first failures.
	Groups []*Group

	// ofOneSearch reports that each failure stands for all schedules with one cause. Every failure is then another way,
	// and the numbers of runs add up.
	ofOneSearch bool
}

// A SetUpdate is what a failure does to a Set.
type SetUpdate int

// With each change but Repeated, the finding shows the failure that was added.
const (
	// Repeated means that the failure is at most another way to a finding.
	Repeated SetUpdate = iota
	// Added means that the failure is the first of its finding.
	Added
	// DoubtSettled means that the failure settles the doubt about a finding.
	DoubtSettled
	// Worse means that the failure raises the rank with which its finding was announced.
	Worse
)

// GroupByID merges the findings of a report that have the same ID. A shard keeps one finding for each cause until it is
// merged, so that the result does not depend on the number of shards.
func (r *Report) GroupByID() {
	s := Set{ofOneSearch: true}
	for _, f := range r.Findings {
		s.Add(r, &f, r.Scenario)
	}
	r.Findings = make([]Finding, len(s.Groups))
	for i, g := range s.Groups {
		if r.Findings[i] = g.Shown; len(g.others) > 0 {
			r.Findings[i] = g.Merged()
		}
	}
}

// Add records a failure of the report r, and gives it the baseline entry of its finding. A baseline names the failure
// by scenario, which differs from the scenario of r if r is about a saved finding.
func (s *Set) Add(r *Report, f *Finding, scenario string) (*Group, SetUpdate) {
	w, id, known := wayOf(f), f.ID, f.Known
	if s.ofOneSearch {
		w = way{cause: f.Cause.ID()}
	}
	g, change := s.GroupOf(f, scenario), Added
	if g == nil {
		g = &Group{Shown: *f}
		s.Groups = append(s.Groups, g)
		g.show(r, f, w)
	} else {
		runs := g.Shown.Runs + f.Runs
		if change = g.merge(r, f, w); s.ofOneSearch {
			g.Shown.Runs = runs
		}
	}
	if known != nil {
		g.Shown.accept(known)
	} else if g.Shown.Known == nil && g.Shown.KnownUnder == "" {
		g.Shown.KnownUnder = f.KnownUnder
	}
	s.Attribute(g, scenario, append([]string{id}, f.FormerIDs...)...)
	f.Known, f.Diagnosis, g.Shown.Diagnosis = g.Shown.Known, nil, nil
	return g, change
}

// GroupOf returns the finding into which Add would merge a failure, or nil. A shared former ID does not merge two
// failures, because unrelated mistakes may have had the same ID. The exception is a file that an earlier release saved,
// which is known only by its former ID.
func (s *Set) GroupOf(f *Finding, scenario string) *Group {
	isSaved := f.File != "" && !s.ofOneSearch
	same := func(m member) bool { return m.id == f.ID && (m.scenario == scenario || !namesCheckOnly(f)) }
	return s.first(func(g *Group) bool {
		if isSaved && f.Diagnosis != nil && f.Diagnosis.Mistake.ID() == g.Shown.ID {
			return true
		}
		return (g.Shown.ID == f.ID || isSaved) && slices.ContainsFunc(g.members, same)
	})
}

// AddLookAlike merges a failure that was not shrunk into a finding that has another ID, but the same check and title.
// It reports whether there is one. Such a failure changes neither the doubt nor the rank of the finding.
func (s *Set) AddLookAlike(r *Report, f *Finding) bool {
	g := s.first(func(g *Group) bool { return LookAlike(&g.Shown, f) })
	if g == nil || s.GroupOf(f, r.Scenario) != nil {
		return false
	}
	alike := *f
	alike.Doubt, alike.Consequence, alike.Rank = g.Shown.Doubt, g.Shown.Consequence, g.Shown.Rank
	g.merge(r, &alike, wayOf(f))
	s.Attribute(g, r.Scenario, f.ID)
	f.Known, f.Diagnosis = g.Shown.Known, nil
	return true
}

// AddVariation records the search of a variation of the user's scenario original. That search has identified and saved
// its findings itself. AddVariation also accepts the findings that the baseline lists under the original or under
// another variation, because which history shows a cause first depends on the seed, the budget and the code.
func (s *Set) AddVariation(r *Report, original string) {
	r.Gone, r.Missed = nil, nil
	r.Compare(s.Baseline)
	for i := range r.Findings {
		f := &r.Findings[i]
		listed := slices.IndexFunc(s.Baseline, func(k Known) bool {
			return f.Identity().Matches(k.ID, k.Test) && strings.HasPrefix(k.Scenario+"-", original+"-")
		})
		if listed >= 0 && f.Known == nil && r.Scenario != original {
			f.Known, f.KnownUnder = &s.Baseline[listed], ""
		}
		s.Add(r, new(*f), r.Scenario)
	}
}

// Attribute records that the failures of a scenario with the given IDs belong to the finding g. A finding is known if the
// baseline accepts any of its failures.
func (s *Set) Attribute(g *Group, scenario string, failures ...string) {
	for _, id := range failures {
		if m := (member{id, scenario}); !slices.Contains(g.members, m) {
			g.members = append(g.members, m)
		}
		if i := slices.IndexFunc(s.Baseline, func(k Known) bool { return k.Covers(id, scenario) }); i >= 0 && g.Shown.Known == nil {
			g.Shown.Known = &s.Baseline[i]
		}
	}
}

// HasFinding reports whether id is the current ID of a finding that is not doubtful.
func (s *Set) HasFinding(id string) bool {
	return s.first(func(g *Group) bool { return g.Shown.ID == id && g.Shown.Doubt == "" }) != nil
}

// WithID returns the finding that has a failure with this current or former ID, or nil.
func (s *Set) WithID(id string) *Group {
	return s.first(func(g *Group) bool {
		return slices.ContainsFunc(g.members, func(m member) bool { return m.id == id })
	})
}

// Found reports whether a baseline entry accepts some failure.
func (s *Set) Found(k Known) bool {
	return s.first(func(g *Group) bool {
		return slices.ContainsFunc(g.members, func(m member) bool { return k.Covers(m.id, m.scenario) })
	}) != nil
}

// Drop removes the findings with the given IDs.
func (s *Set) Drop(ids map[string]bool) {
	s.Groups = slices.DeleteFunc(s.Groups, func(g *Group) bool { return ids[g.Shown.ID] })
}

func (s *Set) first(matches func(*Group) bool) *Group {
	if i := slices.IndexFunc(s.Groups, matches); i >= 0 {
		return s.Groups[i]
	}
	return nil
}
