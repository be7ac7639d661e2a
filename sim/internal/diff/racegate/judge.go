package racegate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A suiteJudge finds the origins of the races of one suite.
type suiteJudge struct {
	*gate
	// head is the suite of the working tree, with the user's own filters.
	head   *suite.BuiltSuite
	edits  specs.TestEdits
	report *races.SuiteReport
	// base is the base as it is, and oldCode the base with the tests of the working tree. Each is nil until a race needs it.
	base, oldCode *earlierSuite
}

// judge returns the origins of the report's races by their IDs. It may finish, replace and add races. After a signal, the races
// that it has not come to are unjudged.
func (j *suiteJudge) judge(ctx context.Context, isAccepted func(*races.Race) bool) (map[string]findings.RaceOrigin, error) {
	defer func() {
		j.base.close()
		j.oldCode.close()
	}()
	if err := j.finishAnalyses(ctx); err != nil {
		return nil, err
	}
	origins := map[string]findings.RaceOrigin{}
	pending := slices.Clone(j.report.Races)
	for ; len(pending) > 0; pending = pending[1:] {
		race := pending[0]
		if race.IsUnfinished || !races.IsOfFailingTest(race) || isAccepted(race) {
			continue
		}
		origin, err := j.originOf(ctx, race)
		if err == nil && origin.Kind == findings.Exposed {
			var flake *races.Race
			flake, err = j.searchFlake(ctx, race)
			isAdded := flake != nil && j.takeFlake(flake)
			if isAdded {
				pending = append(pending, flake)
			}
			if isAdded && flake.ID == race.ID {
				continue
			}
		}
		if ctx.Err() != nil {
			origin = findings.RaceOrigin{Kind: findings.Unjudged, Evidence: "the comparison with the base was interrupted"}
		} else if err != nil {
			return nil, err
		}
		origins[race.ID] = origin
	}
	return origins, nil
}

// originOf asks the base about a race.
func (j *suiteJudge) originOf(ctx context.Context, race *races.Race) (findings.RaceOrigin, error) {
	if ctx.Err() != nil {
		return findings.RaceOrigin{}, ctx.Err()
	}
	name := j.change.base.Revision
	console.Say(j.options.Stderr, fmt.Sprintf("looking for %s on %s", race.ID, name))
	if j.base == nil {
		j.base = j.buildBase(ctx)
	}
	onBase, err := j.look(ctx, j.base, race, true)
	switch {
	case err != nil:
		return findings.RaceOrigin{}, err
	case onBase.presence == unknown:
		return findings.RaceOrigin{Kind: findings.Unjudged, Evidence: fmt.Sprintf("on %s, %s", name, onBase.evidence)}, nil
	case onBase.presence == present:
		return j.originOfOld(ctx, race)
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
	case err != nil || withNewTests.presence != present:
		return introduced, err
	case needsError:
		return findings.RaceOrigin{Kind: findings.Exposed, Evidence: exposes + "; it needs an injected error, so it adds no flake"}, nil
	}
	return findings.RaceOrigin{Kind: findings.Introduced, Evidence: exposes + "; it needs no injected error, so the change adds a flake"}, nil
}

// originOfOld is for a race that the base has. The search reports a race once, so a new test that fails for it is among the others.
func (j *suiteJudge) originOfOld(ctx context.Context, race *races.Race) (findings.RaceOrigin, error) {
	inherited := findings.RaceOrigin{Kind: findings.Inherited, Evidence: fmt.Sprintf("%s has it too", j.change.base.Revision)}
	if race.Schedule.HasErrors() {
		return inherited, nil
	}
	for _, name := range race.Also {
		if !mayBeNew(name, j.edits) {
			continue
		}
		lacksTest, err := j.lacksTest(ctx, j.base.suite, name)
		if err != nil || lacksTest {
			evidence := fmt.Sprintf("%s, but the new test %q fails for it as well, so the change adds a flake", inherited.Evidence, name)
			return findings.RaceOrigin{Kind: findings.Introduced, Evidence: evidence}, err
		}
	}
	return inherited, nil
}

// mayBeNew is false for the full name of a test that the change has only renamed, moved or edited.
func mayBeNew(name string, edits specs.TestEdits) bool {
	top, _, _ := strings.Cut(name, "/")
	isDeclared := false
	for _, d := range edits.Tests {
		isItsSpec := d.IsSpec && strings.HasSuffix(name, d.Title)
		if isItsSpec || d.Title == top {
			if d.IsNew {
				return true
			}
			isDeclared = true
		}
	}
	return !isDeclared && edits.ChangesCode
}

// searchFlake returns a race that fails the test of another without an injected error, or nil. The search of the suite may have
// taken such a failure for a repeat of that other race.
func (j *suiteJudge) searchFlake(ctx context.Context, race *races.Race) (*races.Race, error) {
	goal := &races.ReportedFailure{Tests: race.Schedule.Plan().Tests, Matches: func(*wire.FailedAssertion) bool { return true }}
	needsNoError := func(found *races.Race) bool { return !found.Schedule.HasErrors() }
	report, flake, err := j.searchBriefly(ctx, j.head, race, goal, needsNoError)
	if flake != nil || err != nil {
		return flake, err
	}
	if i := slices.IndexFunc(report.Races, needsNoError); i >= 0 { // it is unfinished, and leaves the command without a verdict
		return report.Races[i], nil
	}
	for _, f := range report.Unsettled {
		if !f.NeedsError {
			j.report.Unsettled = races.WithFailed(j.report.Unsettled, f)
		}
	}
	j.report.NoVerdict = cmp.Or(j.report.NoVerdict, report.NoVerdict)
	return nil, nil
}

// takeFlake enters a race without errors into the report, and reports whether the report has lacked it.
func (j *suiteJudge) takeFlake(flake *races.Race) bool {
	i := slices.IndexFunc(j.report.Races, func(known *races.Race) bool { return known.ID == flake.ID })
	switch {
	case i < 0:
		j.report.Races = append(j.report.Races, flake)
	case j.report.Races[i].Schedule.HasErrors():
		j.report.Races[i] = flake
	default:
		return false
	}
	return true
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
