package planning

import (
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A Planner plans the trials of one kind of fault in one suite. A trial is what one round does to one test.
type Planner interface {
	// Add plans the trials of a test that has passed in the reference run, and returns their keys. canVary reports whether
	// the kind has any fault for that test.
	Add(test *suite.TestRun, reference *suite.SuiteResult) (trials []TrialKey, canVary bool)
	// Offer holds back the trials that are not due, until another call. The other methods ignore those trials.
	Offer(isDue func(TrialKey) bool)
	// HasTrials reports whether any trial has not been dealt.
	HasTrials() bool
	// HasBroadTrials reports whether the next trial is one of the kind's few broad ones, which find most for their cost.
	HasBroadTrials() bool
	// HasRandomFaults reports whether the planner can fill rounds after its last trial.
	HasRandomFaults() bool
	// Fill completes a round: each test gets its next trial, or else random faults. The planner must have one of the two.
	Fill(SearchRound) SearchRound
	// RoundsLeft estimates how many of the kind's rounds the trials need that have not been dealt.
	RoundsLeft() int
}

// An AimingPlanner plans for all tests together, so that it tries an aim in only one of them. Its Add returns no keys.
type AimingPlanner interface {
	// ChooseTrials follows the last Add, and returns the keys of the plan.
	ChooseTrials() []TrialKey
}

// RandomFaults adds faults for one test to the plan of a round.
type RandomFaults func(*suite.FaultPlan, *rand.Rand)

// A SearchRound is one run of the selected tests, or of those in which it has something to vary. No round has faults of two kinds,
// apart from those of parallel tests.
type SearchRound struct {
	// Number counts from 1, and includes the rounds of the earlier searches that this one continues.
	Number int
	Seed   uint64
	Plan   *suite.FaultPlan
	Kind   races.KindName
	// Covers holds the trials of each test whose faults are not random.
	Covers map[string][]TrialKey
	// Packs has an entry for a test whose trials may lie behind each other, so that a failure keeps the later ones from acting.
	Packs map[string]TrialPack
	// Company, if not nil, names the tests of a round that runs more than the searched ones. Such a round has no trials.
	Company []string
	// NeedsOwnProcess keeps the round from sharing a process with other rounds.
	NeedsOwnProcess bool
	// IsRest reports that the round has the trials which an earlier part of it has not reached.
	IsRest bool
	// IsNarrowed reports that the round leaves out the tests in which it has nothing to vary.
	IsNarrowed bool
	// MayBlockSetUp reports that the round holds something that the suite's set-up may wait for. If the round's fault does
	// not reach its test, that fault is impossible in this suite, and no failure of the round counts.
	MayBlockSetUp bool
	// IsKnown reports that the round replays a failure of an earlier search.
	IsKnown bool
	// WasStuck reports that an earlier part of the round had no verdict.
	WasStuck bool
}

// A TrialPack holds the trials that one run gives to one test.
type TrialPack interface {
	// KeepUnreached follows that run. If some trials have acted and planned ones have not, it keeps only the latter, enters them
	// in the plan of the next run, and returns their keys. Otherwise it returns nil.
	KeepUnreached(test *suite.TestRun, next *suite.FaultPlan) []TrialKey
}

// TrialCount counts the trials in Covers.
func (r SearchRound) TrialCount() (count int) {
	for _, keys := range r.Covers {
		count += len(keys)
	}
	return count
}

// TakeTried removes the trials that a test has had in the round's run, and returns them. The round keeps those that a failure
// has cut off, because a known race would otherwise hide them from every search.
func (r SearchRound) TakeTried(test *suite.TestRun) []TrialKey {
	dealt := r.Covers[test.Name]
	delete(r.Covers, test.Name)
	pack := r.Packs[test.Name]
	if dealt == nil || pack == nil || test.Failure == nil {
		return dealt
	}
	unreached := pack.KeepUnreached(test, r.Plan)
	if unreached == nil {
		return dealt
	}
	r.Covers[test.Name] = unreached
	return slices.DeleteFunc(dealt, func(key TrialKey) bool { return slices.Contains(unreached, key) })
}

// ChanceInterval says which rounds have no faults, but another order of specs, goroutines and maps. Once all places are
// covered, every round has another order.
const ChanceInterval = 8

// A SearchedSuite is what the planners of one suite share.
type SearchedSuite struct {
	Seed  uint64
	Tests []*SearchedTest
	// Module holds the source of the tests.
	Module suite.Module
	// Units is nil unless the suite has no requests. Most tests of such a suite have nothing to vary, and no cluster connects them.
	Units map[string]*TestUnit
	// HasSpecs reports that the seed shuffles the tests, which a round that names its tests would prevent.
	HasSpecs bool
	// MayFailWrites is false in the search for a reported failure, because real envtest fails no request.
	MayFailWrites bool
	// Changed holds the lines of the change that the search judges, if any. The trials near them go first.
	Changed []races.ChangedLines
	// Scope is nil unless the plan holds only the trials that can meet that change.
	Scope *ChangeScope
	// FirstDraw is not 0 in a shard whose rounds have the same numbers as those of the other shards.
	FirstDraw uint64

	// lineNames caches the races.LineNames of each file.
	lineNames map[string][]string
}

// DrawOf returns the number from which a round derives its random faults and orders.
func (all *SearchedSuite) DrawOf(r SearchRound) uint64 { return all.FirstDraw + uint64(r.Number) }

// A SearchedTest is a test that passes without faults.
type SearchedTest struct {
	Name    string
	Parents []string
	// ParallelTest names the innermost parallel test that is or contains the test, or is "".
	ParallelTest string
}

// AnyTest reports whether any test matches.
func (all *SearchedSuite) AnyTest(matches func(*SearchedTest) bool) bool {
	return slices.ContainsFunc(all.Tests, matches)
}

// TestsThat returns the tests that match.
func (all *SearchedSuite) TestsThat(matches func(*SearchedTest) bool) []*SearchedTest {
	return slices.DeleteFunc(slices.Clone(all.Tests), func(s *SearchedTest) bool { return !matches(s) })
}

// IsSearched reports whether the test with a name gets faults.
func (all *SearchedSuite) IsSearched(name string) bool {
	return all.AnyTest(func(one *SearchedTest) bool { return one.Name == name })
}

// DivideUp divides, and rounds up.
func DivideUp(a, b int) int { return (a + b - 1) / b }
