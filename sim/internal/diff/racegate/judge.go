package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A suiteJudge finds the origins of the races of one suite.
type suiteJudge struct {
	*gate
	// head is the suite of the working tree, with the user's own filters.
	head   *suite.BuiltSuite
	report *races.SuiteReport
	suiteChange
	// base is the base as it is, and oldCode the base with the tests of the working tree. Each is nil until a race needs it.
	base, oldCode *earlierSuite
	// isAccepted reports whether a race is known without the base.
	isAccepted func(*races.Race) bool
	// note adds a sentence to the report.
	note func(string)
	// origins is the result of judge, and plainRuns holds the results of plainRun.
	origins   map[string]findings.RaceOrigin
	plainRuns map[*suite.BuiltSuite]*suite.SuiteResult
	// asked holds the races about which the base has been asked.
	asked []*races.Race
	// formerTests holds the base's test for each renamed one. It is nil until the base lacks a test.
	formerTests map[string]wire.Test
}

// judge returns the origins of the report's races by their IDs. It may finish, replace and add races. After a signal, the races
// that it has not come to are unjudged.
func (j *suiteJudge) judge(ctx context.Context) (map[string]findings.RaceOrigin, error) {
	defer func() {
		j.base.close()
		j.oldCode.close()
	}()
	if err := j.finishAnalyses(ctx); err != nil {
		return nil, err
	}
	j.origins = map[string]findings.RaceOrigin{}
	j.plainRuns = map[*suite.BuiltSuite]*suite.SuiteResult{}
	interrupted := findings.RaceOrigin{Kind: findings.Unjudged, Evidence: "the comparison with the base was interrupted"}
	for _, race := range j.report.Races {
		if race.IsUnfinished || !races.IsOfFailingTest(race) || j.isAccepted(race) {
			continue
		}
		origin, err := j.originOf(ctx, race)
		if ctx.Err() != nil {
			origin = interrupted
		} else if err != nil {
			return nil, err
		}
		j.origins[race.ID] = origin
	}
	err := j.judgeBroken(ctx)
	if err == nil {
		err = newRepeatJudge(j).judgeRepeats(ctx)
	}
	if ctx.Err() != nil && err != nil {
		j.report.NoVerdict = cmp.Or(j.report.NoVerdict, interrupted.Evidence)
		err = nil
	}
	return j.origins, err
}

// baseSuite builds the base at the first call.
func (j *suiteJudge) baseSuite(ctx context.Context) *earlierSuite {
	if j.base == nil {
		j.base = j.buildBase(ctx)
	}
	return j.base
}

// originOf asks the base about a race.
func (j *suiteJudge) originOf(ctx context.Context, race *races.Race) (findings.RaceOrigin, error) {
	if ctx.Err() != nil {
		return findings.RaceOrigin{}, ctx.Err()
	}
	name := j.change.base.Revision
	console.Say(j.options.Stderr, fmt.Sprintf("looking for %s on %s", race.ID, name))
	j.asked = append(j.asked, race)
	onBase, err := j.look(ctx, j.baseSuite(ctx), race, true)
	switch {
	case err != nil:
		return findings.RaceOrigin{}, err
	case onBase.presence == unknown:
		return findings.RaceOrigin{Kind: findings.Unjudged, Evidence: fmt.Sprintf("on %s, %s", name, onBase.evidence)}, nil
	case onBase.presence == present && j.baseDoubt != "":
		evidence := fmt.Sprintf("%s has it too, but %s", name, j.baseDoubt)
		return findings.RaceOrigin{Kind: findings.Unjudged, Evidence: evidence}, nil
	case onBase.presence == present:
		return findings.RaceOrigin{Kind: findings.Inherited, Evidence: fmt.Sprintf("%s has it too", name)}, nil
	}
	introduced := findings.RaceOrigin{Kind: findings.Introduced, Evidence: fmt.Sprintf("it is new: on %s, %s", name, onBase.evidence)}
	if race.Class == races.TestRace || !j.edits.ChangesCode {
		return introduced, nil
	}
	if j.oldCode == nil {
		j.oldCode = j.buildOldCode(ctx)
	}
	needsError := race.Schedule.HasErrors()
	withNewTests, err := j.look(ctx, j.oldCode, race, needsError) // without an error, the answer changes only the wording
	exposes := fmt.Sprintf("the change's test exposes an old race, which the code of %s has too", name)
	switch {
	case err != nil:
		return introduced, err
	case withNewTests.presence == unknown && onBase.lacksTest && needsError:
		return otherTests{j}.originOf(ctx, race, introduced)
	case withNewTests.presence != present:
		return introduced, nil
	case needsError:
		return exposed(exposes), nil
	}
	return findings.RaceOrigin{Kind: findings.Introduced, Evidence: exposes + "; it needs no injected error, so the change adds a flake"}, nil
}

// exposed returns the origin of an old race that fails the change's test only after an injected error.
func exposed(evidence string) findings.RaceOrigin {
	return findings.RaceOrigin{Kind: findings.Exposed, Evidence: evidence + "; the search has seen it only after an injected error, which is no flake"}
}

// plainTest returns a test or spec from a suite's run without faults, or nil if that run lacks it.
func (j *suiteJudge) plainTest(ctx context.Context, s *suite.BuiltSuite, name string) (*suite.TestRun, error) {
	r, err := j.plainRun(ctx, s)
	if err != nil {
		return nil, err
	}
	return r.Test(name), nil
}

// plainRun runs a suite without faults, once.
func (j *suiteJudge) plainRun(ctx context.Context, s *suite.BuiltSuite) (_ *suite.SuiteResult, err error) {
	if j.plainRuns[s] == nil {
		j.plainRuns[s], err = j.run(ctx, s, s.Case(s.Seed, &suite.FaultPlan{KeepsPassed: true}))
	}
	return j.plainRuns[s], err
}

// runRace runs the schedule of a race. Its last test then also fails for a data race, if the race is one.
func (j *suiteJudge) runRace(ctx context.Context, s *suite.BuiltSuite, race *races.Race) (*suite.SuiteResult, error) {
	return runWith(ctx, symptom.RunnerFor(s, race, j.options.Runner), s, s.Case(race.Schedule.Seed, race.Schedule.Plan()))
}

// finishAnalyses completes what the end of the search has cut short, for at most as long again. An old race would otherwise leave
// the change without a verdict, only because the search has met that race late.
func (j *suiteJudge) finishAnalyses(ctx context.Context) error {
	ctx, release := stop.After(ctx, j.limits.For)
	defer release()
	var failure error
	isFinished := func(race *races.Race) bool {
		if race == nil || !race.IsUnfinished || failure != nil || ctx.Err() != nil {
			return false
		}
		var found *races.SuiteReport
		found, failure = search.Finish(ctx, j.head, race, search.Options{Run: j.options.Runner, Jobs: j.options.Jobs})
		return failure == nil && j.takeFinished(found)
	}
	all := j.report.Races
	j.report.Races = slices.DeleteFunc(slices.Clone(all), func(race *races.Race) bool { return race.IsUnfinished })
	var left []*races.Race
	for _, race := range all {
		if race.IsUnfinished && !isFinished(race) {
			left = append(left, race)
		}
	}
	j.report.Unsettled = slices.DeleteFunc(j.report.Unsettled, func(f races.Failed) bool { return isFinished(f.Race) })
	for _, race := range left {
		j.merge(race)
	}
	return failure
}

// takeFinished enters the result of search.Finish, and reports whether that has settled the failure.
func (j *suiteJudge) takeFinished(found *races.SuiteReport) bool {
	switch {
	case len(found.Races) > 0 && !found.Races[0].IsUnfinished:
		j.merge(found.Races[0])
	case len(found.Excused) > 0:
		j.report.Excused = races.WithFailed(j.report.Excused, found.Excused[0])
	default:
		return false
	}
	return true
}

// merge enters a race into the report, or adds its failure to the race with the same ID.
func (j *suiteJudge) merge(race *races.Race) {
	for _, known := range j.report.Races {
		if known.ID == race.ID {
			known.AddFailure(race.Test.Name, race.Failure.Place)
			return
		}
	}
	j.report.Races = append(j.report.Races, race)
}

// takeRepeat enters a race that has hidden behind another. If the report has its ID, the failure that counts more against the change
// stands for that race, so that the finding replays it.
func (j *suiteJudge) takeRepeat(race *races.Race, origin findings.RaceOrigin) {
	i := slices.IndexFunc(j.report.Races, func(known *races.Race) bool { return known.ID == race.ID })
	switch {
	case i < 0:
		j.report.Races = append(j.report.Races, race)
	case origin.IsOld() || j.origins[race.ID].Kind == findings.Introduced:
		j.merge(race)
		return
	default:
		known := j.report.Races[i]
		for _, name := range append([]string{known.Test.Name}, known.Also...) {
			race.AddFailure(name, known.Failure.Place)
		}
		j.report.Races[i] = race
	}
	j.origins[race.ID] = origin
}
