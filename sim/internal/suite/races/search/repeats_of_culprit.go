package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// This file spares the analysis of a failure whose round already shows the culprit of a known race. Twenty subtests may read
// their own writes from one cache, and all of them fail in the round in which that cache is late.

func shareCulprit(a, b []string) bool {
	return slices.ContainsFunc(a, func(culprit string) bool { return slices.Contains(b, culprit) })
}

// awaitsCulprit reports whether an analysis in progress may make that of a waiting suspect needless.
func (s *suiteSearch) awaitsCulprit(found *suspect) bool {
	hasSameCulprit := func(other *suspect) bool { return shareCulprit(other.culprits, found.culprits) }
	return !s.meetsGoal(found) && slices.ContainsFunc(s.inAnalysis, hasSameCulprit)
}

// readySuspects returns the waiting suspects that an analyst may take. The analyst that the others wait for takes them later.
func readySuspects(s *suiteSearch) []*suspect {
	return slices.DeleteFunc(slices.Clone(s.waiting), s.awaitsCulprit)
}

// joinKnownRace adds a suspect to the race with its evident culprit, and reports whether there is such a race.
func joinKnownRace(s *suiteSearch, found *suspect) bool {
	i := slices.IndexFunc(s.Races, func(r *races.Race) bool { return r.Class == races.TestRace && shareCulprit(r.Culprits, found.culprits) })
	if i < 0 || found.isKnown || s.meetsGoal(found) {
		return false
	}
	known := s.Races[i]
	known.AddFailure(found.Test.Name, found.Test.Failure.Place)
	if site := races.SiteOf(found.Test.Test, found.Test.Failure); s.explained[site] == nil {
		s.explained[site] = known
	}
	return true
}
