package racegate

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A racePair compares a race of the working tree's suite with the failures of an earlier suite.
type racePair struct {
	race    seenRace
	earlier *earlierSuite
	// testInBase is the name that the race's test has in the earlier suite.
	testInBase string
}

// An oldRace is a race or a failure of an earlier suite.
type oldRace struct {
	seenRace
	// shared holds the sites of the pair's race at which this one has a fault too.
	shared []faultSite
	// hasSameSchedule reports that the schedule of the pair's race shows this one.
	hasSameSchedule bool
}

// relate finds the faults that a failure of the earlier suite shares with the pair's race. Two faults are the same only if the change
// maps their source lines onto each other. For a line that the change has edited or moved, each suite has to run once without faults.
func (j *suiteJudge) relate(ctx context.Context, p racePair, seen seenRace) (oldRace, error) {
	old := oldRace{seenRace: seen}
	lines := p.earlier.lines
	var replacements map[string]string
	for _, site := range p.race.sites {
		alike := sitesThat(seen.sites, func(other faultSite) bool { return other.isError == site.isError })
		if slices.ContainsFunc(alike, func(other faultSite) bool { return lines.keepsPlace(other.codePlace, site.codePlace) }) {
			old.shared = append(old.shared, site)
			continue
		}
		alike = sitesThat(alike, func(other faultSite) bool { return lines.mayReplace(other.codePlace, site.codePlace) })
		if len(alike) > 0 && replacements == nil {
			var err error
			if replacements, err = j.replacementsFor(ctx, p, seen); err != nil {
				return old, err
			}
		}
		if slices.ContainsFunc(alike, func(other faultSite) bool { return replacements[site.key()] == other.key() }) {
			old.shared = append(old.shared, site)
		}
	}
	return old, nil
}

// replacementsFor pairs the places that the change has edited or moved in the tests of the pair's race with those in the tests of a
// failure of the earlier suite.
func (j *suiteJudge) replacementsFor(ctx context.Context, p racePair, seen seenRace) (map[string]string, error) {
	before, err := j.placesOf(ctx, p.earlier.suite, seen)
	if err != nil {
		return nil, err
	}
	after, err := j.placesOf(ctx, j.head, p.race)
	return p.earlier.lines.replacements(before, after), err
}

// placesOf returns the places that the tests of a race pass without faults, and those of its faults, which may lie on an error's path.
func (j *suiteJudge) placesOf(ctx context.Context, s *suite.BuiltSuite, race seenRace) ([]codePlace, error) {
	r, err := j.runWithoutFaults(ctx, s, race.Schedule)
	if err != nil {
		return nil, err
	}
	places := placesOfRun(s.Module, r)
	for _, site := range race.sites {
		places = append(places, site.codePlace)
	}
	return places, nil
}

// isRaceOf reports whether an analysed race of the earlier suite is the pair's race.
func (j *suiteJudge) isRaceOf(ctx context.Context, p racePair, found *races.Race, hasSameSchedule bool) (bool, error) {
	seen, err := j.withSites(ctx, p.earlier.suite, found)
	if err != nil {
		return false, err
	}
	old, err := j.relate(ctx, p, seen)
	old.hasSameSchedule = hasSameSchedule
	return err == nil && p.isSame(old), err
}

// countsIn reports whether a test of the base may show that the race is old. A race without an injected error must fail its own
// test, because the change has otherwise made that test flaky. The search of one subtest runs its siblings too.
func (p racePair) countsIn(test string) bool {
	return test == p.testInBase || p.race.Schedule.HasErrors()
}

// failsAlike reports whether a failure of the base is at the race's assertion, or at one that the change may have turned into it.
func (p racePair) failsAlike(f *wire.FailedAssertion) bool {
	return p.earlier.lines.mayBeSame(f.Place, p.race.Failure.Place)
}

// sharesFault reports whether an old race has one of the faults that decide the pair's race, or whether neither needs any.
func (p racePair) sharesFault(old oldRace) bool {
	if len(p.race.sites) == 0 {
		return len(old.sites) == 0
	}
	return slices.ContainsFunc(p.race.decisiveSites(), func(site faultSite) bool { return hasSite(old.shared, site) })
}

// isElsewhere reports whether an old race fails the same kind of request at another line, or stalls another goroutine. It is then
// another mistake, whatever its ID and its assertion are.
//
// A late request at another line proves nothing, because a test that does not wait fails for any request that is late.
func (p racePair) isElsewhere(old oldRace) bool {
	hasRival := func(site faultSite) bool {
		isRival := func(other faultSite) bool { return other.action == site.action && other.isError == site.isError }
		namesMistake := site.isError || site.action == runsGoroutine
		return namesMistake && slices.ContainsFunc(old.sites, isRival)
	}
	return !p.sharesFault(old) && slices.ContainsFunc(p.race.decisiveSites(), hasRival)
}

// isEvidentlySame reports whether the faults and the assertion of a failure show that it is the pair's race, without an analysis.
// One late event may lead to several mistakes, so a fault without lines counts only in the race's own schedule.
func (p racePair) isEvidentlySame(old oldRace) bool {
	hasLines := slices.ContainsFunc(old.shared, func(site faultSite) bool { return len(site.lines) > 0 })
	isPrecise := hasLines || old.hasSameSchedule
	return isPrecise && p.sharesFault(old) && p.failsAlike(&old.Failure)
}

// isSame reports whether an analysed race of the base is the pair's race. Their IDs differ if the change has edited or moved a blamed line.
func (p racePair) isSame(old oldRace) bool {
	if p.isElsewhere(old) {
		return false
	}
	if p.isEvidentlySame(old) || hasOwnID(p.race.Race, old.ID) || hasOwnID(old.Race, p.race.ID) {
		return true
	}
	hasSameSymptom := old.hasSameSchedule || p.failsAlike(&old.Failure)
	return hasSameSymptom && haveSameTrigger(old.Schedule, p.race.Schedule) && p.hasSameCause(old)
}

// hasSameCause reports whether the change has kept the line that an old race blames, has edited it within its function, or has moved it.
func (p racePair) hasSameCause(old oldRace) bool {
	lines := p.earlier.lines
	return lines.isKept(old.Cause, p.race.Cause) || lines.isEditedOrMoved(old.Cause, p.race.Cause)
}

// hasOwnID ignores the superseded IDs, which other mistakes may have shared with a race.
func hasOwnID(r *races.Race, id string) bool {
	identity := r.Identity()
	identity.Superseded = nil
	return identity.Matches(id, r.Test.Name)
}

// haveSameTrigger reports whether two schedules have one kind of fault, and fail the same operations. One line may have an old race
// with a lost event, and a new one with a dropped error.
func haveSameTrigger(a, b races.Schedule) bool {
	return kinds.Of(a).Name() == kinds.Of(b).Name() && slices.Equal(failedOperations(a), failedOperations(b))
}

func failedOperations(s races.Schedule) []string {
	return operationsOf(slices.DeleteFunc(s.Faults(), func(f engine.Fault) bool { return !suite.IsError(f) }))
}

// operationsOf lists the operations at which some faults act, sorted and without their occurrences.
func operationsOf(faults []engine.Fault) (operations []string) {
	for _, f := range faults {
		operations = append(operations, operationOf(f))
	}
	slices.Sort(operations)
	return slices.Compact(operations)
}
