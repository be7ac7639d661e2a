package racegate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// This file finds the new races that hide behind old ones. The search takes most failures of an assertion for repeats of the first
// race there. An analysis of each would cost dozens of runs, whereas one run shows that the base has a failure too.

// maxAnalyses is how many failures of one assertion in one test one step of the comparison analyses.
const maxAnalyses = 3

// A repeatJudge examines the failures that a search has not analysed.
type repeatJudge struct {
	suite *suiteJudge
	// passesOnBase holds the results of basePassesWithoutFaults for each list of tests.
	passesOnBase map[string]bool
}

func newRepeatJudge(j *suiteJudge) repeatJudge {
	return repeatJudge{suite: j, passesOnBase: map[string]bool{}}
}

// judgeRepeats gives the base the failures that the search has taken for repeats, until one of them fails the change. The result
// of splitOffFlakes goes first, and the change has no verdict until the base has had all of it.
func (j repeatJudge) judgeRepeats(ctx context.Context) error {
	repeats := repeatsIn(j.suite.report)
	if len(repeats) == 0 || j.failsChange() || !j.suite.baseSuite(ctx).canAnswer() {
		return nil
	}
	flakes, others := splitOffFlakes(repeats, j.suite.edits)
	left, err := j.compare(ctx, flakes, 2*j.suite.briefTime())
	if err != nil {
		return err
	}
	if len(left) > 0 {
		const text = "the new or edited test %q fails for a known race without an injected error, and the time has ended before the base got that schedule: give --for more time"
		j.suite.report.NoVerdict = cmp.Or(j.suite.report.NoVerdict, fmt.Sprintf(text, left[0].Test.Name))
		return nil
	}
	left, err = j.compare(ctx, others, j.suite.briefTime())
	if len(left) > 0 {
		j.suite.note("the time has ended before the base got " + render.Plural(len(left), "further failure") + " at the assertions of known races")
	}
	return err
}

// compare judges some repeats in their order, and returns those that it has not begun within a limit.
func (j repeatJudge) compare(ctx context.Context, repeats []races.RoundFailure, limit time.Duration) (left []races.RoundFailure, _ error) {
	limited, release := stop.After(ctx, limit)
	defer release()
	analyses := map[string]int{}
	for i, f := range repeats {
		if j.failsChange() || analyses[siteInTest(f)] == maxAnalyses {
			continue
		}
		if limited.Err() != nil {
			return repeats[i:], ctx.Err()
		}
		schedule, err := j.scheduleThatBasePasses(ctx, f)
		if err == nil && schedule != nil {
			analyses[siteInTest(f)]++
			err = j.judgeRepeat(ctx, raceOf(f, *schedule))
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, ctx.Err()
}

// raceOf returns a failure with some form of its schedule, as a race that has had no analysis.
func raceOf(f races.RoundFailure, s races.Schedule) *races.Race {
	return &races.Race{Test: f.Test, Failure: *f.Failure, Schedule: s}
}

// failsChange reports whether a race has failed the change already.
func (j repeatJudge) failsChange() bool {
	return slices.ContainsFunc(j.suite.report.Races, func(race *races.Race) bool { return j.suite.origins[race.ID].Kind == findings.Introduced })
}

// scheduleThatBasePasses returns a form of a failure's schedule that fails only the working tree, or nil. A round may have had
// the faults of an old race beside those of a new one, so the schedule also runs without the former.
func (j repeatJudge) scheduleThatBasePasses(ctx context.Context, f races.RoundFailure) (*races.Schedule, error) {
	schedule, isShared, err := j.shortestSchedule(ctx, f)
	if err != nil || !isShared {
		return &schedule, err
	}
	rest := withoutFaultsOf(j.suite.report.Races, schedule)
	if left := len(rest.Faults()); left == 0 || left == len(schedule.Faults()) {
		return nil, nil
	}
	if onHead, err := j.failsHead(ctx, f, rest); err != nil || !onHead {
		return nil, err
	}
	if isShared, err = j.failsBase(ctx, f, rest); err != nil || isShared {
		return nil, err
	}
	return &rest, nil
}

// shortestSchedule returns a failure's schedule, without the other tests unless the failure needs them, and reports whether the
// base shares that failure. The usual repeat costs one run, and the first one of a test two.
func (j repeatJudge) shortestSchedule(ctx context.Context, f races.RoundFailure) (_ races.Schedule, isShared bool, err error) {
	alone := f.Alone()
	if isShared, err = j.failsBase(ctx, f, alone); err != nil || isShared {
		return alone, isShared, err
	}
	if onHead, err := j.failsHead(ctx, f, alone); err != nil || onHead {
		return alone, false, err
	}
	isShared, err = j.failsBase(ctx, f, f.Schedule)
	return f.Schedule, isShared, err
}

// withoutFaultsOf removes the faults at the operations at which some races have theirs.
func withoutFaultsOf(known []*races.Race, s races.Schedule) races.Schedule {
	var operations []string
	for _, race := range known {
		operations = append(operations, operationsOf(race.Schedule.Faults())...)
	}
	return s.WithOnly(slices.DeleteFunc(s.PlacedFaults(), func(f races.PlacedFault) bool { return slices.Contains(operations, operationOf(f.Fault)) }))
}

// failsHead reports whether a schedule gives the working tree a failure again.
func (j repeatJudge) failsHead(ctx context.Context, f races.RoundFailure, s races.Schedule) (bool, error) {
	r, err := j.suite.runRace(ctx, j.suite.head, raceOf(f, s))
	if err != nil {
		return false, err
	}
	return runquery.FailsIn(r, f.Test.Name) && r.Test(f.Test.Name).Failure.Place == f.Failure.Place, nil
}

// failsBase reports whether a schedule gives the base a failure too.
func (j repeatJudge) failsBase(ctx context.Context, f races.RoundFailure, s races.Schedule) (bool, error) {
	if j.suite.base.suite == nil {
		return false, nil
	}
	race := raceOf(f, s)
	renamed, r, err := j.suite.runOnBase(ctx, race)
	if err != nil || !runquery.FailsIn(r, renamed.Test.Name) {
		return false, err
	}
	test := r.Test(renamed.Test.Name)
	pair := racePair{race: race, head: j.suite.head, base: j.suite.base.suite}
	stallsOtherCode := races.StallOtherCode(f.Stalled, runquery.StalledActivities(pair.base.Module, test.Stalls))
	if !pair.failsAtSameAssertion(test.Failure) || stallsOtherCode {
		return false, nil
	}
	return j.basePassesWithoutFaults(ctx, renamed)
}

// basePassesWithoutFaults tells a race from a test that is broken on the base, or that needs a test which the schedule lacks.
func (j repeatJudge) basePassesWithoutFaults(ctx context.Context, race *races.Race) (bool, error) {
	if race.Failure.DataRace != nil { // the base may have a data race without any fault
		return true, nil
	}
	calm := *race
	calm.Schedule = races.Schedule{Seed: j.suite.base.suite.Seed, Entries: race.Schedule.Entries}.WithoutFaults()
	key := fmt.Sprint(calm.Schedule.Entries)
	if _, isKnown := j.passesOnBase[key]; !isKnown {
		r, err := j.suite.runRace(ctx, j.suite.base.suite, &calm)
		if err != nil {
			return false, err
		}
		j.passesOnBase[key] = !runquery.FailsIn(r, calm.Test.Name)
	}
	return j.passesOnBase[key], nil
}

// judgeRepeat analyses a failure that the base lacks under the same schedule, and asks the base about its race.
func (j repeatJudge) judgeRepeat(ctx context.Context, seen *races.Race) error {
	limited, release := stop.After(ctx, 2*j.suite.briefTime())
	defer release()
	found, err := search.Finish(limited, j.suite.head, seen, search.Options{Run: j.suite.options.Runner, Jobs: j.suite.options.Jobs})
	if limited.Err() != nil {
		const text = "%q fails at %s under a schedule that the base passes, and the time has ended before the analysis: give --for more time"
		j.suite.report.NoVerdict = cmp.Or(j.suite.report.NoVerdict, fmt.Sprintf(text, seen.Test.Name, races.SiteOf(seen.Test, &seen.Failure)))
		return ctx.Err()
	}
	if err != nil {
		return err
	}
	if len(found.Races) == 0 {
		j.suite.report.NoVerdict = cmp.Or(j.suite.report.NoVerdict, found.NoVerdict)
		j.suite.report.Unrepeatable = append(j.suite.report.Unrepeatable, found.Unrepeatable...)
		return nil
	}
	race := found.Races[0]
	if j.suite.isAccepted(race) || j.hasAnswerFor(race) {
		j.suite.merge(race)
		return nil
	}
	origin, err := j.suite.originOf(ctx, race)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	j.suite.takeRepeat(race, origin)
	return nil
}

// hasAnswerFor reports whether an earlier answer of the base covers a race. The ID does not suffice unless the race needs an error:
// an old mistake may make another test flaky, and a test that does not wait may race with another goroutine.
func (j repeatJudge) hasAnswerFor(race *races.Race) bool {
	return slices.ContainsFunc(j.suite.asked, func(known *races.Race) bool {
		isSameFlake := !known.Schedule.HasErrors() && known.Test.Name == race.Test.Name && !races.StallOtherCode(known.Stalled, race.Stalled)
		idSuffices := isSameFlake || race.Schedule.HasErrors()
		return known.ID == race.ID && idSuffices
	})
}

// findAmongRepeats reports whether a race hides behind another one in the search of an earlier suite. It analyses the failures
// that have had the race's faults.
func (j repeatJudge) findAmongRepeats(ctx context.Context, pair racePair, report *races.SuiteReport) (bool, error) {
	repeats := slices.DeleteFunc(repeatsIn(report), func(f races.RoundFailure) bool {
		return !pair.countsIn(f.Test.Name) || !pair.failsAlike(f.Failure) || !hasTriggerOf(pair.race, f)
	})
	for _, f := range repeats[:min(len(repeats), maxAnalyses)] {
		isSame, err := j.suite.analysesAsSame(ctx, pair, raceOf(f, f.Schedule), false)
		if err != nil || isSame {
			return isSame, err
		}
	}
	return false, nil
}

// hasTriggerOf reports whether a failure has had faults in all activities that a race stalls, or else at all its operations.
func hasTriggerOf(race *races.Race, f races.RoundFailure) bool {
	needed, present := race.Stalled, f.Stalled
	if len(needed) == 0 {
		needed = operationsOf(race.Schedule.Faults())
		present = operationsOf(f.Schedule.Faults())
	}
	return runquery.HoldsForAll(needed, func(name string) bool { return slices.Contains(present, name) })
}
