package racegate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
)

// A suiteJudge finds the origins of the races of one suite.
type suiteJudge struct {
	*gate
	// head is the suite of the working tree, with the user's own filters.
	head   *suite.BuiltSuite
	report *races.SuiteReport
	suiteChange
	// isAccepted reports whether a race is known without the base.
	isAccepted func(*races.Race) bool

	// moves says in which folder the base has each test, and bases holds the suite of each such folder once a failure has needed it.
	moves *specs.TestMoves
	bases map[string]*earlierSuite
	// oldCode is the base with the tests of the working tree. It is nil until a race needs it.
	oldCode *earlierSuite
	log     *runLog
	// origins holds the origin of each race by its ID.
	origins map[string]findings.RaceOrigin
	// failedBy names the first finding or broken test that fails the change. No later answer of the base can change the exit code.
	failedBy string
}

// newJudge returns the judge of a suite. The caller closes it.
func (g *gate) newJudge(head *suite.BuiltSuite, change suiteChange, isAccepted func(*races.Race) bool) *suiteJudge {
	return &suiteJudge{
		gate: g, head: head, suiteChange: change, isAccepted: isAccepted,
		moves: g.change.moves(), bases: map[string]*earlierSuite{}, log: newRunLog(),
	}
}

// close removes the builds of the base.
func (j *suiteJudge) close() {
	for _, base := range j.bases {
		base.close()
	}
	j.oldCode.close()
}

// judge returns the origins of a report's races by their IDs. It may finish, replace and add races. If a signal or the deadline
// ends ctx, whatever the base has not got leaves the change without a verdict.
func (j *suiteJudge) judge(ctx context.Context, report *races.SuiteReport) (map[string]findings.RaceOrigin, error) {
	j.report = report
	j.origins = map[string]findings.RaceOrigin{}
	if err := j.finishAnalyses(ctx); err != nil {
		return nil, err
	}
	if err := j.judgeBroken(ctx); err != nil {
		return nil, err
	}
	for _, race := range j.report.Races {
		if race.IsUnfinished || !races.IsOfFailingTest(race) || j.isAccepted(race) {
			continue
		}
		origin, err := j.originOf(ctx, race)
		if ctx.Err() != nil {
			origin = findings.RaceOrigin{Evidence: describeEnd(ctx, "it"), Remedy: remedyForEnd(ctx)}
		} else if err != nil {
			return nil, err
		}
		j.setOrigin(race, origin)
	}
	return j.origins, (&repeatJudge{suite: j}).judgeRepeats(ctx)
}

// describeEnd says why the base has not got something, and what the user can do about that. ctx has ended.
func describeEnd(ctx context.Context, what string) string {
	reason := "the command was interrupted"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		reason = "the time has ended"
	}
	return fmt.Sprintf("%s before %s was compared with the base: %s", reason, what, remedyForEnd(ctx))
}

func remedyForEnd(ctx context.Context) string {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return "give --for more time, or leave it out"
	}
	return "run the command again"
}

// setOrigin records the origin of a race, and whether that race fails the change. With --fail-on controller, not every new race does.
func (j *suiteJudge) setOrigin(race *races.Race, origin findings.RaceOrigin) {
	j.origins[race.ID] = origin
	hasFailingClass := j.options.FailOn != finding.ControllerBugLevel || race.Class == races.ControllerBug
	if origin.Kind == finding.Introduced && hasFailingClass && !j.options.AcceptsAll {
		j.failedBy = cmp.Or(j.failedBy, race.ID)
	}
}

// originOf asks the base about a race. Once the change has failed, the base only replays the race.
func (j *suiteJudge) originOf(ctx context.Context, race *races.Race) (findings.RaceOrigin, error) {
	if ctx.Err() != nil {
		return findings.RaceOrigin{}, ctx.Err()
	}
	name := j.change.base.Revision
	j.log.beginStep("looking for %s on %s", race.ID, name)
	console.Say(j.options.Stderr, fmt.Sprintf("looking for %s on %s", race.ID, name))
	base := j.baseOf(ctx, race.Test)
	onBase, err := j.look(ctx, base, race)
	if err != nil {
		return findings.RaceOrigin{}, err
	}
	origin := findings.RaceOrigin{Kind: finding.Compare(onBase.presence, finding.Present)}
	switch {
	case origin.Kind == finding.UnknownOrigin:
		origin.Evidence = fmt.Sprintf("on %s, %s", name, onBase.evidence)
		origin.Remedy = "name a base on which its test builds and passes"
	case origin.Kind == finding.Inherited && j.baseDoubt != "":
		origin.Kind = finding.UnknownOrigin
		origin.Evidence = fmt.Sprintf("%s has it too, but %s", name, j.baseDoubt)
		origin.Remedy = remedyForDoubt
	case origin.Kind == finding.Inherited:
		origin.Evidence = fmt.Sprintf("%s has it too", name)
	case j.failedBy != "":
		origin.Evidence = fmt.Sprintf("it seems new: on %s, %s; the comparison ends there, because %s fails the change already", name, onBase.evidence, j.failedBy)
	default:
		origin.Evidence = fmt.Sprintf("it is new: on %s, %s", name, onBase.evidence)
		return j.unlessExposed(ctx, race, onBase, origin)
	}
	return origin, nil
}

// unlessExposed returns the origin of a race that the base's own tests lack. If the race needs an injected error, a new or edited test
// may merely have found an old mistake. Without such an error, the change adds a flake in any case.
func (j *suiteJudge) unlessExposed(ctx context.Context, race *races.Race, onBase sighting, introduced findings.RaceOrigin) (findings.RaceOrigin, error) {
	if race.Class == races.TestRace || !race.Schedule.HasErrors() || !j.edits.ChangesCode {
		return introduced, nil
	}
	if j.oldCode == nil {
		j.oldCode = j.buildOldCode(ctx)
	}
	withNewTests, err := j.look(ctx, j.oldCode, race)
	switch {
	case err != nil:
		return introduced, err
	case withNewTests.presence == finding.PresenceUnknown && onBase.lacksTest:
		return otherTests{j, j.baseOf(ctx, race.Test)}.originOf(ctx, race, introduced)
	case withNewTests.presence != finding.Present:
		return introduced, nil
	}
	return j.exposed(fmt.Sprintf("the change's test exposes an old race, which the code of %s has too", j.change.base.Revision)), nil
}

// exposed returns the origin of an old race that fails the change's test only after an injected error.
func (j *suiteJudge) exposed(evidence string) findings.RaceOrigin {
	if j.baseDoubt != "" {
		return findings.RaceOrigin{Evidence: evidence + ", but " + j.baseDoubt, Remedy: remedyForDoubt}
	}
	return findings.RaceOrigin{Kind: finding.Exposed, Evidence: evidence + "; the search has seen it only after an injected error, which is no flake"}
}

// remedyForDoubt is for a race that the base may have only because it runs with a part of the change.
const remedyForDoubt = "let the base run without any part of the change"

// finishAnalyses completes what the end of the search has cut short. An old race would otherwise leave the change without a verdict,
// only because the search has met that race late.
func (j *suiteJudge) finishAnalyses(ctx context.Context) error {
	j.log.beginStep("finishing the analyses that the end of the search has cut short")
	var failure error
	isFinished := func(race *races.Race) bool {
		if race == nil || !race.IsUnfinished || failure != nil || ctx.Err() != nil {
			return false
		}
		var found *races.SuiteReport
		found, failure = search.Finish(ctx, j.head, race, j.searchOptions())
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
	case origin.IsOld() || j.origins[race.ID].Kind == finding.Introduced:
		j.merge(race)
		return
	default:
		known := j.report.Races[i]
		for _, name := range append([]string{known.Test.Name}, known.Also...) {
			race.AddFailure(name, known.Failure.Place)
		}
		j.report.Races[i] = race
	}
	j.setOrigin(race, origin)
}
