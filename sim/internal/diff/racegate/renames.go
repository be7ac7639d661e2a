package racegate

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file finds the names that the tests of the working tree have in the base. It compares runs, because the source does not
// show the names of subtests and of table entries.

// runOn runs the schedule of a race on an earlier suite. It also returns the race with the names that its tests have there.
func (j *suiteJudge) runOn(ctx context.Context, e *earlierSuite, race *races.Race) (*races.Race, *suite.SuiteResult, error) {
	renamed := withNames(race, e.formerTests)
	r, err := j.runRace(ctx, e.suite, renamed)
	if err != nil {
		return nil, nil, err
	}
	isMissing := func(entry races.FaultedTest) bool { return r.Test(entry.Name) == nil }
	if e.formerTests != nil || !slices.ContainsFunc(race.Schedule.Entries, isMissing) {
		return renamed, r, nil
	}
	if err := j.findRenames(ctx, e); err != nil {
		return nil, nil, err
	}
	if renamed = withNames(race, e.formerTests); slices.Equal(renamed.Schedule.Plan().Tests, race.Schedule.Plan().Tests) {
		return renamed, r, nil
	}
	return j.runOn(ctx, e, race)
}

// findRenames sets the formerTests of an earlier suite.
func (j *suiteJudge) findRenames(ctx context.Context, e *earlierSuite) error {
	before, err := j.plainRun(ctx, e.suite)
	if err != nil {
		return err
	}
	after, err := j.plainRun(ctx, j.head)
	if err != nil {
		return err
	}
	e.formerTests = pairTests(before, after, func(test wire.Test) func(wire.Test) bool {
		return j.moves.FormerVersionsOf(j.head, test, e.suite)
	})
	return nil
}

// An unpairedTest is a test that only one of two runs has.
type unpairedTest struct {
	*suite.TestRun
	// after names the last earlier test that both runs have, and position counts the unpaired tests since that one.
	after    string
	position int
}

// unpairedIn returns the tests of a run that another run lacks, and how many of them follow each common test.
func unpairedIn(r, other *suite.SuiteResult) (tests []*unpairedTest, counts map[string]int) {
	counts = map[string]int{}
	after := ""
	for _, test := range r.Tests {
		switch {
		case test.Kind == wire.SuiteNode:
		case other.Test(test.Name) != nil:
			after = test.Name
		default:
			tests = append(tests, &unpairedTest{test, after, counts[after]})
			counts[after]++
		}
	}
	return tests, counts
}

// pairTests gives each test that a change adds one of the tests that it removes, as long as there is any. It prefers a test with the
// same body, which formerVersionsOf recognizes, then the test in the same place of the run, and then the most similar name. A wrong
// pair cannot pass a new race, because the base's test must still show that race.
func pairTests(base, head *suite.SuiteResult, formerVersionsOf func(wire.Test) func(wire.Test) bool) map[string]wire.Test {
	removed, removedAfter := unpairedIn(base, head)
	added, addedAfter := unpairedIn(head, base)
	hasBodyOf := map[*unpairedTest]func(wire.Test) bool{}
	for _, a := range added {
		hasBodyOf[a] = formerVersionsOf(a.Test)
	}
	pairs := specs.PairBest(added, removed, func(a, r *unpairedTest) (score float64, mayBePair bool) {
		score = replay.Likeness(r.Name, a.Name) // at most 1
		if a.after == r.after && a.position == r.position && addedAfter[a.after] == removedAfter[r.after] {
			score++
		}
		if hasBodyOf[a](r.Test) {
			score += 2
		}
		return score, a.Kind == r.Kind && a.HasSpecs == r.HasSpecs && len(a.Parents) == len(r.Parents)
	})
	former := map[string]wire.Test{}
	for a, r := range pairs {
		former[a.Name] = r.Test
	}
	return former
}

// withNames returns a copy of a race in which some tests have replaced others, which are given by their names.
func withNames(race *races.Race, replacements map[string]wire.Test) *races.Race {
	race = new(*race)
	for name, test := range replacements {
		race = new(replay.WithName(*race, name, test))
	}
	return race
}
