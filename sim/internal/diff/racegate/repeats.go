package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// This file finds the new races that hide behind old ones. The search takes most failures of an assertion for repeats of the first
// race there. An analysis of each would cost dozens of runs, whereas one run shows that the base has a failure too.

// A repeatJudge examines the failures that a search has not analysed.
type repeatJudge struct {
	suite *suiteJudge
	// judged holds the races that need no further question, and the failures that the base shares or that an analysis has excused.
	judged []judgedFailure
}

// A judgedFailure explains the other failures of its assertion that have all of its faults.
type judgedFailure struct {
	seenRace
	// coversAllTests is set for an accepted race, and for one that needs an injected error. Any other old race may have made
	// another test flaky, so it explains only the failures of its own test.
	coversAllTests bool
}

// judgeRepeats gives the base the failures that the search has taken for repeats, until the change fails. The change has no verdict
// until the base has had all of them.
func (j *repeatJudge) judgeRepeats(ctx context.Context) error {
	head := j.suite.head.Module
	repeats := repeatsIn(j.suite.report, head)
	if len(repeats) == 0 || j.suite.failedBy != "" {
		return nil
	}
	base := j.suite.change.base
	repeats = changedFirst(repeats, newLineMap(suite.Module{Dir: base.Path(head.Dir)}, head))
	var err error
	for _, race := range j.suite.report.Races {
		if err == nil && !race.IsUnfinished && races.IsOfFailingTest(race) {
			err = j.addRace(ctx, race)
		}
	}
	for i, f := range repeats {
		if j.suite.failedBy != "" {
			return nil
		}
		j.suite.log.beginStep("comparing failure %d of %d at the assertions of known races with %s", i+1, len(repeats), base.Revision)
		if err == nil {
			err = j.judgeRepeat(ctx, f)
		}
		if err == nil {
			continue
		}
		if ctx.Err() == nil {
			return err
		}
		j.denyVerdict(describeEnd(ctx, fmt.Sprintf("failure %d of %d at the assertions of known races, which may hide a new race,", i+1, len(repeats))))
		break
	}
	return nil
}

func (j *repeatJudge) denyVerdict(reason string) {
	j.suite.report.NoVerdict = cmp.Or(j.suite.report.NoVerdict, reason)
}

func (j *repeatJudge) addRace(ctx context.Context, race *races.Race) error {
	seen, err := j.suite.withSites(ctx, j.suite.head, race)
	if err == nil {
		j.judged = append(j.judged, judgedFailure{seen, race.Schedule.HasErrors() || j.suite.isAccepted(race)})
	}
	return err
}

// judgeRepeat analyses the part of a failure that the base lacks, if there is any, and asks the base about its race. An analysis
// keeps the faults of only one race, so the other faults are tried again unless that race fails the change.
func (j *repeatJudge) judgeRepeat(ctx context.Context, f repeat) error {
	failing, err := j.newPartOf(ctx, f)
	for failing != nil && err == nil {
		var explained []faultSite
		if explained, err = j.analyse(ctx, *failing); err != nil || j.suite.failedBy != "" {
			break
		}
		if failing, err = j.withoutSites(ctx, *failing, explained); err == nil {
			failing, err = j.withoutOldParts(ctx, failing)
		}
	}
	return err
}

// analyse enters the race of a failure into the report, and returns the sites of that race. It returns none if there is no race.
func (j *repeatJudge) analyse(ctx context.Context, failing seenRace) ([]faultSite, error) {
	found, err := search.Finish(ctx, j.suite.head, failing.Race, j.suite.searchOptions())
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	if len(found.Races) == 0 {
		j.denyVerdict(found.NoVerdict)
		j.suite.report.Unrepeatable = append(j.suite.report.Unrepeatable, found.Unrepeatable...)
		if len(found.Excused) > 0 {
			j.judged = append(j.judged, judgedFailure{seenRace: failing})
		}
		return nil, nil
	}
	race := found.Races[0]
	seen, err := j.suite.withSites(ctx, j.suite.head, race)
	if err != nil {
		return nil, err
	}
	if j.suite.isAccepted(race) || j.hasAnswerFor(seen) {
		j.suite.merge(race)
		return seen.sites, j.addRace(ctx, race)
	}
	origin, err := j.suite.originOf(ctx, race)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	j.suite.takeRepeat(race, origin)
	return seen.sites, j.addRace(ctx, race)
}

// hasAnswerFor reports whether an earlier answer of the base covers a race. The ID does not suffice unless the race needs an error:
// an old mistake may make another test flaky, and a test that does not wait may race with another goroutine.
func (j *repeatJudge) hasAnswerFor(race seenRace) bool {
	return slices.ContainsFunc(j.judged, func(known judgedFailure) bool {
		stalled := race.goroutines()
		sharesGoroutine := slices.ContainsFunc(stalled, func(site faultSite) bool { return hasSite(known.sites, site) })
		mayBeSameWork := len(stalled) == 0 || len(known.goroutines()) == 0 || sharesGoroutine
		isSameFlake := !known.Schedule.HasErrors() && known.Test.Name == race.Test.Name && mayBeSameWork
		idSuffices := isSameFlake || race.Schedule.HasErrors()
		return known.ID == race.ID && idSuffices
	})
}

// newPartOf returns a form of a failure that only the working tree has, or nil. A round may have had the faults of an old race beside
// those of a new one, so the faults that explain a failure are removed, and the rest is tried again.
func (j *repeatJudge) newPartOf(ctx context.Context, f repeat) (*seenRace, error) {
	// The usual repeat has faults only in its own test, and needs no other. It then costs no run on the working tree.
	if hasAllSites := len(f.alone.sites) == len(f.alone.Schedule.Faults()); hasAllSites {
		rest, err := j.withoutOldParts(ctx, &f.alone)
		if isUnexplained := rest == &f.alone; err != nil || !isUnexplained {
			return rest, err
		}
	}
	failing, err := j.onHead(ctx, f.alone.Race)
	if err == nil && failing == nil {
		failing, err = j.onHead(ctx, raceOf(f.RoundFailure, f.Schedule))
	}
	if err != nil {
		return nil, err
	}
	return j.withoutOldParts(ctx, failing)
}

// withoutOldParts removes the faults that explain a failure for as long as it remains. It returns nil if no failure is left.
func (j *repeatJudge) withoutOldParts(ctx context.Context, failing *seenRace) (*seenRace, error) {
	for failing != nil {
		oldSites, isOld, err := j.oldPartOf(ctx, *failing)
		if err != nil || !isOld {
			return failing, err
		}
		if failing, err = j.withoutSites(ctx, *failing, oldSites); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// oldPartOf reports whether a judged failure or the base explains a failure, and returns the faults that this explanation covers.
func (j *repeatJudge) oldPartOf(ctx context.Context, failing seenRace) (_ []faultSite, isOld bool, _ error) {
	for _, known := range j.judged {
		if known.explains(failing) {
			return known.sites, true, nil
		}
	}
	shared, isOld, err := j.sharedWithBase(ctx, failing)
	if err != nil || !isOld {
		return nil, false, err
	}
	if doubt := j.suite.baseDoubt; doubt != "" {
		j.denyVerdict(fmt.Sprintf("%q fails beside a known race; %s has that failure too, but %s", failing.Test.Name, j.suite.change.base.Revision, doubt))
	}
	ofRaces := sitesThat(shared, func(site faultSite) bool {
		return slices.ContainsFunc(j.judged, func(known judgedFailure) bool { return known.ID != "" && hasSite(known.sites, site) })
	})
	if len(ofRaces) == 0 {
		return shared, true, nil
	}
	j.judged = append(j.judged, judgedFailure{seenRace: seenRace{failing.Race, ofRaces}})
	return ofRaces, true, nil
}

func (known judgedFailure) explains(failing seenRace) bool {
	coversTest := known.coversAllTests || known.Test.Name == failing.Test.Name
	if !coversTest || races.SiteOf(known.Test, &known.Failure) != races.SiteOf(failing.Test, &failing.Failure) {
		return false
	}
	if len(known.sites) == 0 { // it needs only another seed or order
		return len(failing.sites) == 0
	}
	return runquery.HoldsForAll(known.sites, func(site faultSite) bool { return hasSite(failing.sites, site) })
}

// withoutSites returns a failure without its faults at some places, or nil if that leaves no fault or no failure.
func (j *repeatJudge) withoutSites(ctx context.Context, failing seenRace, removed []faultSite) (*seenRace, error) {
	s := failing.Schedule
	left := failing.faultsApartFrom(removed)
	if len(left) == 0 || len(left) == len(s.Faults()) {
		return nil, nil
	}
	return j.onHead(ctx, &races.Race{Test: failing.Test, Failure: failing.Failure, Schedule: s.WithOnly(left)})
}

// onHead runs a form of a failure on the working tree. It returns nil unless the same assertion fails again.
func (j *repeatJudge) onHead(ctx context.Context, failure *races.Race) (*seenRace, error) {
	r, err := j.suite.runRace(ctx, j.suite.head, failure)
	if err != nil {
		return nil, err
	}
	name := failure.Test.Name
	if runquery.FailsIn(r, name) && r.Test(name).Failure.Place == failure.Failure.Place {
		return &seenRace{failure, sitesIn(j.suite.head.Module, r.Tests...)}, nil
	}
	if !r.HasVerdict() && ctx.Err() == nil {
		j.denyVerdict(fmt.Sprintf("%q fails beside a known race, and the run that might have shown a new one got stuck: look for a loop that never waits", name))
	}
	return nil, ctx.Err() // the end of the time may have cut the run short
}

// sharedWithBase reports whether the schedule of a failure fails the base too, and returns the faults that act at the same lines there.
func (j *repeatJudge) sharedWithBase(ctx context.Context, failing seenRace) (_ []faultSite, isShared bool, _ error) {
	if ctx.Err() != nil { // a build would not heed the deadline
		return nil, false, ctx.Err()
	}
	base := j.suite.baseOf(ctx, failing.Test)
	if base.suite == nil {
		return nil, false, nil
	}
	renamed, r, err := j.suite.runOn(ctx, base, failing.Race)
	pair := racePair{race: failing, earlier: base}
	if err != nil || !runquery.FailsIn(r, renamed.Test.Name) || !pair.failsAlike(r.Test(renamed.Test.Name).Failure) {
		return nil, false, err
	}
	old, err := j.suite.relate(ctx, pair, seenRace{renamed, sitesIn(base.suite.Module, r.Tests...)})
	if err != nil {
		return nil, false, err
	}
	if failing.Failure.DataRace != nil { // the base may have a data race without any fault
		return old.shared, true, nil
	}
	if len(failing.sites) > 0 && len(old.shared) == 0 {
		return nil, false, nil
	}
	// The test may be broken on the base, or may need a test that the schedule lacks.
	plain, err := j.suite.runWithoutFaults(ctx, base.suite, renamed.Schedule)
	return old.shared, err == nil && !runquery.FailsIn(plain, renamed.Test.Name), err
}
