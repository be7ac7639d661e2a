package races

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A round is one run of the selected tests, or of those in which it has something to vary.
type round struct {
	number int
	seed   uint64
	plan   *suite.FaultPlan
	kind   roundKind
	// covers counts the trials of each test whose faults are not random.
	covers map[string]int
	// needsOwnProcess keeps the round out of a batch.
	needsOwnProcess bool
	isRest          bool // see rounds.rest
	isNarrowed      bool // see rounds.narrow
	// wasStuck reports that an earlier part of the round had no verdict.
	wasStuck bool
}

// rounds generates the rounds of a suite. They depend only on runs without faults, so shards can divide them by number.
type rounds struct {
	seed     uint64
	subjects []*subject
	// uses counts the trials of each place that have been dealt, in all tests.
	uses  map[string]int
	dealt int
	// company, if set, returns other tests for a round to run, or nil.
	company func(number int) []string
	tests   []string // suite.FaultPlan.Tests
	stalls  stallRounds
	// units is nil unless the suite has no requests. Most tests of such a suite have nothing to vary, and no cluster connects them.
	units     map[string]*unit
	shortlist shortlist
	// hasSpecs reports that the seed shuffles the tests, which a round that names its tests would prevent.
	hasSpecs bool
	// sharesProcesses reports that most rounds run in batches, and so cost a fraction of the others.
	sharesProcesses bool
}

// A subject is a test that passes without faults.
type subject struct {
	name    string
	parents []string
	// parallelTest is the result of testTree.innermostParallel.
	parallelTest string
	*survey
	untried []trial
	stalls  *stallSurvey
	// clock holds the untried clock trials.
	clock []clockTrial
}

// chanceInterval says which rounds have no faults, but another order of specs, goroutines and maps. Once all places are
// covered, every round has another order.
const chanceInterval = 8

func (all *rounds) next() round {
	all.dealt++
	r := round{number: all.dealt, seed: all.seed, plan: &suite.FaultPlan{Rules: map[string]suite.Rule{}}, covers: map[string]int{}}
	r.plan.Tests = all.tests
	company := all.companyOf(r.number)
	if company == nil {
		r.kind = all.kindOf(r.number)
	}
	switch r.kind {
	case ofStalls:
		r = all.withStalls(r)
	case ofClock:
		return all.withClock(r)
	default:
		r = all.withRequestFaults(r, company)
	}
	if len(r.covers) > 0 && all.reseedsTrials(r.number) {
		r.seed = all.seed + uint64(r.number)
	}
	return r
}

// reseedsTrials reports whether the trials of a round get a seed of their own. A race may also need a certain order of
// generated names or UIDs, and with one seed all trials would miss it together. The seed must not shuffle any specs.
func (all *rounds) reseedsTrials(number int) bool {
	shufflesSpecs := all.hasSpecs && len(all.subjects) > 1
	return number > requestRounds && !shufflesSpecs && all.anySubject((*subject).hasRequests)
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

// withRequestFaults completes a round: each test gets its next trial, or else a random rule. company may be nil.
func (all *rounds) withRequestFaults(r round, company []string) round {
	if !all.hasSpecs {
		all.narrow(&r, func(*subject) bool { return true })
	}
	isChance := r.number%all.wholeInterval() == 0
	if !isChance && all.usesShortlist() {
		r.plan.Tests = all.shortlist.current.tests
	}
	for i, s := range all.subjects {
		switch {
		case isChance:
		case len(s.untried) > 0 && company == nil:
			r.plan.Rules[s.name] = all.deal(s).rule
			r.covers[s.name] = 1
		default:
			r.plan.Rules[s.name] = s.randomRule(rand.New(rand.NewPCG(all.seed+uint64(i)<<32, uint64(r.number))))
		}
	}
	all.advanceShortlist()
	shufflesSpecs := isChance && all.hasSpecs && len(all.subjects) > 1
	r.needsOwnProcess = company != nil || shufflesSpecs
	if company != nil {
		r.plan.Tests = company
	} else if len(r.covers) == 0 {
		r.seed, r.plan.Goroutines = all.seed+uint64(r.number), uint64(r.number)
	}
	return r
}

// deal takes a test's next trial. Within a rank, that is the one whose place the other tests have covered least.
func (all *rounds) deal(s *subject) trial {
	best := slices.MinFunc(s.untried, func(a, b trial) int {
		return cmp.Or(all.currentRank(a)-all.currentRank(b), all.uses[a.place]-all.uses[b.place])
	})
	all.uses[best.place]++
	s.untried = slices.DeleteFunc(s.untried, func(t trial) bool { return t.place == best.place })
	return best
}

// currentRank puts a trial last once another test has covered its place. A broad trial keeps its rank, because it is about
// the test's own steps.
func (all *rounds) currentRank(t trial) int {
	if t.blocksList {
		return rankBroad
	}
	if t.rank == rankBroad || all.uses[t.place] == 0 {
		return t.rank
	}
	return t.rank + rankSecond
}

// rest returns a round with the trials that another one has not reached, as after a failure in an Ordered container.
func (all *rounds) rest(of round, order [][]string) round {
	rules := of.plan.Rules
	stalls := of.plan.Stalls
	faults := maps.Clone(of.plan.Faults)
	maps.DeleteFunc(faults, func(name string, _ fault.Schedule) bool { return of.covers[name] == 0 })
	of.plan = &suite.FaultPlan{Rules: map[string]suite.Rule{}, Faults: faults}
	of.isRest = true
	if stalls != nil {
		of.plan.Stalls = maps.Clone(stalls)
		maps.DeleteFunc(of.plan.Stalls, func(name string, _ wire.StallPlan) bool { return of.covers[name] == 0 })
	}
	isListed := map[*unit]bool{}
	for _, s := range all.subjects {
		if slices.ContainsFunc(append(groupOf(s.name, order), s.name), func(name string) bool { return of.covers[name] > 0 }) {
			of.plan.Tests = append(append(of.plan.Tests, s.parents...), s.name)
		}
		if of.covers[s.name] > 0 {
			of.plan.Rules[s.name] = rules[s.name]
		}
		if u := all.units[s.name]; u != nil && of.covers[s.name] > 0 && !isListed[u] {
			isListed[u] = true
			of.plan.Tests = append(of.plan.Tests, u.tests...)
		}
	}
	return of
}

// groupOf returns the specs of a spec's Ordered container, or else that spec alone. It returns nil for a Go test.
func groupOf(name string, order [][]string) []string {
	if i := slices.IndexFunc(order, func(group []string) bool { return slices.Contains(group, name) }); i >= 0 {
		return slices.Clip(order[i])
	}
	return nil
}
