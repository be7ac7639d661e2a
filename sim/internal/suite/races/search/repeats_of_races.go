package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// This file spares the analysis of a failure whose round already shows the culprit or the trigger of a known race. Twenty
// subtests may read their own writes from one cache, and all of them fail in the round in which that cache is late.

// A provenTrigger is a set of faults with which a race fails a test at some line.
type provenTrigger struct {
	raceID, site, test string
	// places are the runquery.FaultPlaces of a shrunk schedule.
	places []string
}

// provenTriggerOf returns false for a schedule that needs more than the faults of its last test's requests.
func provenTriggerOf(raceID string, s races.Schedule, failing *suite.TestRun, places []string) (_ provenTrigger, ok bool) {
	trigger := provenTrigger{raceID, races.SiteOf(failing.Test, failing.Failure), failing.Name, places}
	return trigger, places != nil && len(places) == len(s.Faults())
}

// explains reports whether a suspect fails at the trigger's line, and has had a fault at each of its places. The failure of
// another test may still decide the class of an undecided race.
func (p provenTrigger) explains(found *suspect, race *races.Race) bool {
	mayDecide := race.Class == races.Undecided && found.Test.Name != p.test
	if race.ID != p.raceID || race.IsUnfinished || mayDecide || races.SiteOf(found.Test.Test, found.Test.Failure) != p.site {
		return false
	}
	return runquery.HoldsForAll(p.places, func(place string) bool { return slices.Contains(found.places, place) })
}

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

// joinKnownRace adds a suspect to the race with its evident culprit or its trigger, and reports whether there is such a race.
func joinKnownRace(s *suiteSearch, found *suspect) bool {
	i := slices.IndexFunc(s.Races, func(r *races.Race) bool {
		hasTrigger := slices.ContainsFunc(s.proven, func(p provenTrigger) bool { return p.explains(found, r) })
		hasCulprit := r.Class == races.TestRace && shareCulprit(r.Culprits, found.culprits)
		return hasTrigger || hasCulprit
	})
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
