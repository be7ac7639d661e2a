package racegate

import (
	"cmp"
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/replay"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file finds the names that the tests of the working tree have in the base. It compares runs, because the source does not
// show the names of subtests and of table entries.

// runOnBase runs the schedule of a race on the base. It also returns the race with the names that its tests have there.
func (j *suiteJudge) runOnBase(ctx context.Context, race *races.Race) (*races.Race, *suite.SuiteResult, error) {
	renamed := withNames(race, j.formerTests)
	r, err := j.runRace(ctx, j.base.suite, renamed)
	if err != nil {
		return nil, nil, err
	}
	isMissing := func(e races.FaultedTest) bool { return r.Test(e.Name) == nil }
	if j.formerTests != nil || !slices.ContainsFunc(race.Schedule.Entries, isMissing) {
		return renamed, r, nil
	}
	if err := j.findRenames(ctx); err != nil {
		return nil, nil, err
	}
	return j.runOnBase(ctx, race)
}

// isNewTest reports whether the base has a test neither under its name nor under another.
func (j *suiteJudge) isNewTest(ctx context.Context, name string) (bool, error) {
	onBase, err := j.plainTest(ctx, j.base.suite, name)
	if err != nil || onBase != nil {
		return false, err
	}
	err = j.findRenames(ctx)
	_, isRenamed := j.formerTests[name]
	return !isRenamed, err
}

// findRenames sets formerTests.
func (j *suiteJudge) findRenames(ctx context.Context) error {
	before, err := j.plainRun(ctx, j.base.suite)
	if err != nil {
		return err
	}
	after, err := j.plainRun(ctx, j.head)
	if err != nil {
		return err
	}
	j.formerTests = pairTests(before, after)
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
func unpairedIn(r, other *suite.SuiteResult) (tests []unpairedTest, counts map[string]int) {
	counts = map[string]int{}
	after := ""
	for _, test := range r.Tests {
		switch {
		case test.Kind == wire.SuiteNode:
		case other.Test(test.Name) != nil:
			after = test.Name
		default:
			tests = append(tests, unpairedTest{test, after, counts[after]})
			counts[after]++
		}
	}
	return tests, counts
}

// pairTests gives each test that a change adds one of the tests that it removes, as long as there is any. It prefers the test in
// the same place of the run, and then the most similar name. A wrong pair cannot pass a new race, because the base's test must
// still show that race.
func pairTests(base, head *suite.SuiteResult) map[string]wire.Test {
	removed, removedAfter := unpairedIn(base, head)
	added, addedAfter := unpairedIn(head, base)
	type pairing struct {
		removed, added unpairedTest
		score          float64
	}
	var all []pairing
	for _, a := range added {
		for _, r := range removed {
			if a.Kind != r.Kind || a.HasSpecs != r.HasSpecs || len(a.Parents) != len(r.Parents) {
				continue
			}
			p := pairing{r, a, replay.Likeness(r.Name, a.Name)}
			if a.after == r.after && a.position == r.position && addedAfter[a.after] == removedAfter[r.after] {
				p.score++ // more than any likeness
			}
			all = append(all, p)
		}
	}
	slices.SortStableFunc(all, func(a, b pairing) int { return cmp.Compare(b.score, a.score) })
	former := map[string]wire.Test{}
	isTaken := map[string]bool{}
	for _, p := range all {
		if _, isPaired := former[p.added.Name]; !isPaired && !isTaken[p.removed.Name] {
			former[p.added.Name] = p.removed.Test
			isTaken[p.removed.Name] = true
		}
	}
	return former
}

// withNames returns a copy of a race in which some tests have replaced others, which are given by their names.
func withNames(race *races.Race, replacements map[string]wire.Test) *races.Race {
	for name, test := range replacements {
		race = new(replay.WithName(*race, name, test))
	}
	return race
}
