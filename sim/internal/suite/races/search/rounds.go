package search

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/request"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// rounds deals the rounds of a suite. Apart from sequels, they depend only on runs without faults, so shards can divide them by number.
type rounds struct {
	*planning.SearchedSuite
	planners map[races.KindName]planning.Planner
	// requests is the planner of every round that no other kind takes.
	requests *request.RequestPlanner
	// dealt counts the rounds, and dealtOf those of each kind. lastWithTrials is dealt at the last one that had any trial.
	dealt, lastWithTrials int
	dealtOf               map[races.KindName]int
	// sequelsAt is dealt at the last release of sequels.
	sequelsAt int
	// earlier counts the rounds of the searches that this one continues.
	earlier int
	// later holds the trials that the planners get when they have dealt all others, in the order in which they are due.
	later []memory.Cohort
	// hasOneTest reports that only one test is searched, apart from the Go tests around it.
	hasOneTest bool
	// company, if set, returns other tests for a round to run, or nil.
	company func(number int) []string
	// tests names the only tests that run, or is nil.
	tests []string
	// onlyTrials reports that a kind of fault gets rounds only as long as it has trials, as in the plan of a change.
	onlyTrials bool
	// sharesProcesses reports that most rounds run in batches, and so cost a fraction of the others.
	sharesProcesses bool
}

func newRounds(of *planning.SearchedSuite) *rounds {
	all := &rounds{SearchedSuite: of, planners: map[races.KindName]planning.Planner{}, dealtOf: map[races.KindName]int{}}
	for _, kind := range kinds.All {
		all.planners[kind.Name()] = kind.NewPlanner(of)
	}
	all.requests = all.planners[kinds.Usual].(*request.RequestPlanner)
	return all
}

// position returns the number of the last round that was dealt.
func (all *rounds) position() int { return all.earlier + all.dealt }

// follow makes the planners deal only the trials of some cohorts, and one cohort after the other.
func (all *rounds) follow(cohorts []memory.Cohort) {
	all.offer(nil)
	all.later = cohorts
	all.advanceCohorts()
}

func (all *rounds) advanceCohorts() {
	for len(all.later) > 0 && all.kindsThat(planning.Planner.HasTrials) == nil {
		all.offer(all.later[0])
		all.later = all.later[1:]
	}
}

func (all *rounds) offer(due memory.Cohort) {
	for _, p := range all.planners {
		p.Offer(due.Has)
	}
}

func (all *rounds) next() planning.SearchRound {
	all.advanceCohorts()
	all.dealt++
	r := planning.SearchRound{Number: all.position(), Seed: all.Seed, Kind: kinds.Usual, Plan: &suite.FaultPlan{Rules: map[string]suite.Rule{}}, Covers: map[string][]planning.TrialKey{}}
	r.Plan.Tests = all.tests
	r.Company = all.companyOf(r.Number)
	if r.Company == nil {
		r.Kind = all.kindOfRound(r.Number)
	}
	r = all.planners[r.Kind].Fill(r)
	all.dealtOf[r.Kind]++
	if len(r.Covers) > 0 {
		all.lastWithTrials = all.dealt
	}
	if len(r.Covers) > 0 && !aimsAtTimes(r) && all.reseedsTrials(r.Number) {
		r.Seed = all.Seed + all.DrawOf(r)
	}
	return r
}

// aimsAtTimes reports whether a round's faults are computed from the times or counts of the reference run. Another seed, or
// another test beside the searched ones, would move those.
func aimsAtTimes(r planning.SearchRound) bool { return r.Plan.Faults != nil }

// reseedsTrials reports whether the trials of a round get a seed of their own. A race may also need a certain order of
// generated names or UIDs, and with one seed all trials would miss it together. The seed must not shuffle any specs.
func (all *rounds) reseedsTrials(number int) bool {
	shufflesSpecs := all.HasSpecs && len(all.Tests) > 1
	return number > requestRounds && !shufflesSpecs && all.requests.HasRandomFaults()
}

// freshShare is the factor by which rounds with other tests become rarer if the other rounds run in batches.
const freshShare = 4

// companyOf returns the tests of a round that runs more than the searched ones, or nil.
func (all *rounds) companyOf(number int) []string {
	switch {
	case all.company == nil:
		return nil
	case !all.sharesProcesses:
		return all.company(number)
	}
	// The count goes on from where it was when the batches began.
	if since := number - freshRounds; since%freshShare == 0 {
		return all.company(freshRounds + since/freshShare)
	}
	return nil
}

// rest returns a round with the trials that another one has not reached, as after a failure in an Ordered container.
func (all *rounds) rest(of planning.SearchRound, order [][]string) planning.SearchRound {
	rules := of.Plan.Rules
	stalls := of.Plan.Stalls
	faults := maps.Clone(of.Plan.Faults)
	maps.DeleteFunc(faults, func(name string, _ fault.Schedule) bool { return of.Covers[name] == nil })
	of.Plan = &suite.FaultPlan{Rules: map[string]suite.Rule{}, Faults: faults}
	of.IsRest = true
	if stalls != nil {
		of.Plan.Stalls = maps.Clone(stalls)
		maps.DeleteFunc(of.Plan.Stalls, func(name string, _ wire.StallPlan) bool { return of.Covers[name] == nil })
	}
	isListed := map[*planning.TestUnit]bool{}
	for _, s := range all.Tests {
		if slices.ContainsFunc(append(runquery.GroupOf(s.Name, order), s.Name), func(name string) bool { return of.Covers[name] != nil }) {
			of.Plan.Tests = append(append(of.Plan.Tests, s.Parents...), s.Name)
		}
		if of.Covers[s.Name] != nil {
			of.Plan.Rules[s.Name] = rules[s.Name]
		}
		if u := all.Units[s.Name]; u != nil && of.Covers[s.Name] != nil && !isListed[u] {
			isListed[u] = true
			of.Plan.Tests = append(of.Plan.Tests, u.Tests...)
		}
	}
	return of
}

// Only two kinds of runs may take a wire.Shortcut: the rounds, and the runs that shrink a failure. Both only propose
// schedules. The reference run, the run that confirms a schedule, the control runs and the replays take none.

// caseOfRound returns the run of a round.
func (s *suiteSearch) caseOfRound(t *loop.T, r planning.SearchRound) loop.Case {
	r.Plan.AllowsShortcuts = true
	r.Plan.KeepsPassed = r.Plan.KeepsPassed || s.options.learnsFrom(r)
	return s.runner.Case(t, s.Suite.Case(r.Seed, r.Plan))
}

// checkUnits makes every round run all tests if one that can stall fails without the others, because it builds on them.
func checkUnits(t *loop.T, s *suiteSearch) {
	units := planning.UnitsFor(s.rounds.TestsThat(func(one *planning.SearchedTest) bool { return s.variedBy[races.OfStalls][one.Name] }), s.rounds.Units)
	units = slices.DeleteFunc(units, func(u *planning.TestUnit) bool { return u.Points > planning.PointsPerRound })
	distinct := map[*planning.TestUnit]bool{}
	for _, u := range s.rounds.Units {
		distinct[u] = true
	}
	if len(units) == 0 || len(units) == len(distinct) {
		return
	}
	plan := &suite.FaultPlan{}
	plan.Tests = planning.TestsIn(units)
	r := s.runner.One(t, s.Suite.Case(s.Suite.Seed, plan))
	if r != nil && s.rounds.FailsSearchedTest(r) {
		s.rounds.Units = nil
	}
}
