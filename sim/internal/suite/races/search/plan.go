package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// A searchPlan enters in the report and in the memory which trials a search has planned, and which it has tried.
type searchPlan struct{ search *suiteSearch }

// addTest gives a test of the reference run r to the planner of each kind, and reports whether any has faults for it.
func (p searchPlan) addTest(test *suite.TestRun, r *suite.SuiteResult) (hasFaults bool) {
	s := p.search
	for name, planner := range s.rounds.planners {
		if _, hasAims := planner.(planning.AimingPlanner); !hasAims && s.rounds.InvolvementOf(test.Name) == planning.Unrelated {
			continue // such a kind gives a fault to only a few tests, which must be those of the change
		}
		trials, canVary := planner.Add(test, r)
		p.addTrials(name, s.rounds.PlannedKeys(test.Name, trials))
		if s.variedBy[name] == nil {
			s.variedBy[name] = map[string]bool{}
		}
		s.variedBy[name][test.Name] = canVary
		hasFaults = hasFaults || canVary
	}
	return hasFaults
}

// chooseTrials follows the last addTest.
func (p searchPlan) chooseTrials() {
	for name, planner := range p.search.rounds.planners {
		if aiming, ok := planner.(planning.AimingPlanner); ok {
			p.addTrials(name, aiming.ChooseTrials())
		}
	}
}

func (p searchPlan) addTrials(kind races.KindName, trials []planning.TrialKey) {
	s := p.search
	count := s.Trials[kind]
	count.Planned += len(trials)
	s.Trials[kind] = count
	if s.recall != nil {
		s.recall.plan(trials)
	}
	if s.plan != nil {
		for _, key := range trials {
			s.plan.isPlanned[key] = true
		}
	}
}

// count enters a number of trials of one kind as tried.
func (p searchPlan) count(kind races.KindName, tried int) {
	count := p.search.Trials[kind]
	count.Tried += tried
	p.search.Trials[kind] = count
}

// countTrials counts the trials that a test has had in r, the run of a round. It leaves only the others in the round.
func (p searchPlan) countTrials(of planning.SearchRound, test *suite.TestRun, r *suite.SuiteResult) {
	s := p.search
	tried := of.TakeTried(test)
	if tried == nil {
		return
	}
	p.count(of.Kind, len(tried))
	if s.plan != nil {
		s.plan.noteTried(tried)
	}
	if s.recall != nil {
		s.recall.noteTrials(tried, test, r)
	}
}

// dismissTrials counts the trials of a round as tried, because no other round could do more with them.
func (p searchPlan) dismissTrials(of planning.SearchRound, r *suite.SuiteResult) {
	s := p.search
	for _, keys := range of.Covers {
		p.count(of.Kind, len(keys))
		if s.plan != nil {
			s.plan.noteTried(keys)
		}
		if s.recall != nil && r.HasVerdict() {
			s.recall.memory.MarkTried(keys)
		}
	}
}
