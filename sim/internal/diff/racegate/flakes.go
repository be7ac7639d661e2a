package racegate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file finds the tests that a change makes flaky with an old race. The search reports a race once, with one test and one
// schedule, so the base's answer about that schedule says nothing about the race's other failures.

// judgeChangedTests asks about each new or edited test that fails for a race, as long as that race counts as old.
func (j *suiteJudge) judgeChangedTests(ctx context.Context, race *races.Race) error {
	names := slices.Clone(race.Also)
	if race.Schedule.HasErrors() { // the same test may also fail without an error
		names = slices.Insert(names, 0, race.Test.Name)
	}
	for _, name := range names {
		if !j.origins[race.ID].IsOld() {
			break
		}
		if err := j.judgeTest(ctx, race, name); err != nil {
			return err
		}
	}
	return nil
}

// judgeTest decides whether the change makes one of the tests of an old race flaky.
func (j *suiteJudge) judgeTest(ctx context.Context, race *races.Race, name string) error {
	origin := j.origins[race.ID]
	edit := editOfTest(name, j.edits)
	isNew := j.base.suite == nil
	if edit.mayBeNew && !isNew {
		var err error
		if isNew, err = j.isNewTest(ctx, name); err != nil {
			return err
		}
	}
	if isNew && !race.Schedule.HasErrors() {
		evidence := fmt.Sprintf("%s, but the new test %q fails for it as well, so the change adds a flake", origin.Evidence, name)
		j.origins[race.ID] = findings.RaceOrigin{Kind: findings.Introduced, Evidence: evidence}
		return nil
	}
	exposes := origin.Kind == findings.Exposed && name == race.Test.Name
	if !isNew && !edit.isEdited && !exposes {
		return nil
	}
	tests := race.Schedule.Plan().Tests
	if name != race.Test.Name {
		test, err := j.plainTest(ctx, j.report.Suite, name)
		if err != nil {
			return err
		}
		if test == nil {
			j.origins[race.ID] = findings.RaceOrigin{Kind: findings.Unjudged, Evidence: fmt.Sprintf("%q fails for it, and does not run without faults", name)}
			return nil
		}
		tests = append(slices.Clone(test.Parents), name)
	}
	return j.judgeFlakes(ctx, race, tests)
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
		j.plainRuns[s], err = j.run(ctx, s, s.Case(s.Seed, &suite.FaultPlan{}))
	}
	return j.plainRuns[s], err
}

// A testEdit is what the source says about a test that has run. Both fields are false for a test that is only renamed or moved.
type testEdit struct{ isEdited, mayBeNew bool }

// editOfTest takes the full name of a spec, a Go test or a subtest. Only a run shows which subtests an edit adds.
func editOfTest(name string, edits specs.TestEdits) (edit testEdit) {
	top, _, hasParent := strings.Cut(name, "/")
	isDeclared := false
	for _, d := range edits.Tests {
		isItsSpec := d.IsSpec && strings.HasSuffix(name, d.Title)
		if !isItsSpec && d.Title != top {
			continue
		}
		isDeclared = true
		if d.IsRenamed {
			continue
		}
		mayBeNewSubtest := d.IsEdited && !d.IsSpec && hasParent
		edit.isEdited = edit.isEdited || d.IsEdited
		edit.mayBeNew = edit.mayBeNew || d.IsNew || mayBeNewSubtest || edits.ChangesHeaders
	}
	if !isDeclared {
		return testEdit{isEdited: edits.ChangesCode, mayBeNew: edits.ChangesCode}
	}
	return edit
}

// judgeFlakes searches the last of some tests for the sake of an old race, and asks the base about each flake of that test.
func (j *suiteJudge) judgeFlakes(ctx context.Context, race *races.Race, tests []string) error {
	flakes, err := j.searchFlakes(ctx, race, tests)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	for _, flake := range flakes {
		if j.isAccepted(flake) {
			j.merge(flake)
			continue
		}
		var origin findings.RaceOrigin
		if !flake.IsUnfinished {
			origin, err = j.originOf(ctx, flake)
		}
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		j.takeFlake(flake, origin)
	}
	return nil
}

// searchFlakes returns the races that fail the last of some tests without an injected error. It ends once it has the given race.
func (j *suiteJudge) searchFlakes(ctx context.Context, race *races.Race, tests []string) ([]*races.Race, error) {
	goal := &races.ReportedFailure{Tests: tests, Matches: func(*wire.FailedAssertion) bool { return true }}
	isFlake := func(found *races.Race) bool {
		return !found.Schedule.HasErrors() && goal.IsMetBy(found.Test, &found.Failure)
	}
	report, same, err := j.searchBriefly(ctx, j.head, race, goal, func(found *races.Race) bool { return isFlake(found) && found.ID == race.ID })
	if err != nil {
		return nil, err
	}
	flakes := slices.DeleteFunc(slices.Clone(report.Races), func(found *races.Race) bool { return !isFlake(found) })
	if same != nil { // that early end has cut the other analyses short
		others := slices.DeleteFunc(flakes, func(found *races.Race) bool { return found.IsUnfinished || found.ID == same.ID })
		return append(others, same), nil
	}
	for _, f := range report.Unsettled {
		if !f.NeedsError {
			j.report.Unsettled = races.WithFailed(j.report.Unsettled, f)
		}
	}
	j.report.NoVerdict = cmp.Or(j.report.NoVerdict, report.NoVerdict)
	return flakes, nil
}

// takeFlake enters a flake into the report. If the report has its ID, the failure that counts more against the change stands for
// that race, so that the finding replays it. An unfinished flake gets no origin, and leaves the command without a verdict.
func (j *suiteJudge) takeFlake(flake *races.Race, origin findings.RaceOrigin) {
	i := slices.IndexFunc(j.report.Races, func(known *races.Race) bool { return known.ID == flake.ID })
	switch {
	case i < 0:
		j.report.Races = append(j.report.Races, flake)
	case origin.IsOld() || j.origins[flake.ID].Kind == findings.Introduced:
		j.merge(flake)
		return
	default:
		known := j.report.Races[i]
		for _, name := range append([]string{known.Test.Name}, known.Also...) {
			flake.AddFailure(name, known.Failure.Place)
		}
		j.report.Races[i] = flake
	}
	if flake.IsUnfinished {
		delete(j.origins, flake.ID)
	} else {
		j.origins[flake.ID] = origin
	}
}
