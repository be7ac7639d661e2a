package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// This file spares the analysis of a failure whose round already shows the culprit of a known race. Twenty subtests may read
// their own writes from one cache, and all of them fail in the round in which that cache is late.

// evidentCulprits returns the culprits that a failure of a round shows without a control run, or nil. Only watches
// are late, and the test fails at a stale read or right after the conflict that the read causes.
func evidentCulprits(t *suite.TestRun) []string {
	faulted := filter(t.Operations, hasFault)
	hasOnlyLateWatches := len(faulted) == len(t.Faults) && holdsForAll(faulted, feedsCache)
	read, event := staleRead(t, t.Operations)
	if !hasOnlyLateWatches || read == nil || failsInPoll(t) {
		return nil
	}
	const longestRetry = time.Second
	failsBeforeEvent := event.At == 0 || t.End <= event.At
	failsAfterRetry := causesConflict(t, read) && t.End-event.At < longestRetry
	if !failsBeforeEvent && !failsAfterRetry {
		return nil
	}
	return culpritsOfStaleRead(t, read, event)
}

func shareCulprit(a, b []string) bool {
	return slices.ContainsFunc(a, func(culprit string) bool { return slices.Contains(b, culprit) })
}

// awaitsCulprit reports whether an analysis in progress may make that of a waiting suspect needless.
func (s *search) awaitsCulprit(found *suspect) bool {
	hasSameCulprit := func(other *suspect) bool { return shareCulprit(other.culprits, found.culprits) }
	return !s.meetsGoal(found) && slices.ContainsFunc(s.inAnalysis, hasSameCulprit)
}

// readySuspects returns the waiting suspects that an analyst may take. The analyst that the others wait for takes them later.
func readySuspects(s *search) []*suspect {
	return slices.DeleteFunc(slices.Clone(s.waiting), s.awaitsCulprit)
}

// joinKnownRace adds a suspect to the race with its evident culprit, and reports whether there is such a race.
func joinKnownRace(s *search, found *suspect) bool {
	i := slices.IndexFunc(s.Races, func(r *Race) bool { return r.Class == TestRace && shareCulprit(r.Culprits, found.culprits) })
	if i < 0 || s.meetsGoal(found) || found.passesLater() {
		return false
	}
	known := s.Races[i]
	known.addFailure(found.test.Name, found.test.Failure.Place)
	if site := siteOf(found.test.Test, found.test.Failure); s.explained[site] == nil {
		s.explained[site] = known
	}
	return true
}

// addFailure counts one more failure with the race's cause.
func (r *Race) addFailure(test string, place wire.StackLine) {
	r.Runs++
	if test != r.Test.Name && !slices.Contains(r.Also, test) {
		r.Also = append(r.Also, test)
	}
	isListed := place == r.Failure.Place || slices.Contains(r.AlsoAt, place)
	if r.Culprits != nil && place.File != "" && !isListed {
		r.AlsoAt = append(r.AlsoAt, place)
	}
}
