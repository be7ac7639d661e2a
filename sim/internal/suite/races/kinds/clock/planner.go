package clock

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A clockPlanner implements planning.Planner for the faults of the clock.
type clockPlanner struct {
	searched *planning.SearchedSuite
	// untried holds the trials of each test that have not been dealt, the most promising first, apart from those in held.
	untried, held map[string][]clockTrial
	// hasDay holds the lines after which some trial ends a day.
	hasDay map[wire.StackLine]bool
}

func newClockPlanner(of *planning.SearchedSuite) *clockPlanner {
	return &clockPlanner{searched: of, untried: map[string][]clockTrial{}, held: map[string][]clockTrial{}, hasDay: map[wire.StackLine]bool{}}
}

// Add implements planning.Planner.
func (p *clockPlanner) Add(test *suite.TestRun, _ *suite.SuiteResult) ([]planning.TrialKey, bool) {
	trials := clockTrialsOf(test, p.hasDay)
	keyOf := planning.KeyMaker(races.OfClock, test.Name)
	for i, t := range trials {
		trials[i].TrialKey = keyOf(t.faults[0].ClockPoint.String())
	}
	p.untried[test.Name] = trials
	return planning.KeysOf(trials...), len(trials) > 0
}

// Offer implements planning.Planner.
func (p *clockPlanner) Offer(isDue func(planning.TrialKey) bool) {
	for name := range p.untried {
		p.untried[name], p.held[name] = planning.Divide(isDue, p.untried[name], p.held[name])
	}
}

func (p *clockPlanner) hasTrialsFor(s *planning.SearchedTest) bool { return len(p.untried[s.Name]) > 0 }

// HasTrials implements planning.Planner.
func (p *clockPlanner) HasTrials() bool { return p.searched.AnyTest(p.hasTrialsFor) }

// HasBroadTrials implements planning.Planner. Those are about the test's own readings, and the timestamps of its objects.
func (p *clockPlanner) HasBroadTrials() bool {
	return p.searched.AnyTest(func(s *planning.SearchedTest) bool {
		return p.hasTrialsFor(s) && p.untried[s.Name][0].rank <= rankStamps
	})
}

// HasRandomFaults implements planning.Planner. A boundary matters only beside a reading, and the trials cover those.
func (p *clockPlanner) HasRandomFaults() bool { return false }

// RoundsLeft implements planning.Planner. Each end of a day needs a round of its own, and a subtest waits for its parent's trials.
func (p *clockPlanner) RoundsLeft() int {
	var longest, days int
	withParents := map[string]int{}
	for _, s := range p.searched.Tests {
		ownDays := countDays(p.untried[s.Name])
		days += ownDays
		withParents[s.Name] = len(p.untried[s.Name]) - ownDays
		if len(s.Parents) > 0 {
			withParents[s.Name] += withParents[s.Parents[len(s.Parents)-1]]
		}
		longest = max(longest, withParents[s.Name])
	}
	return longest + days
}

// Fill implements planning.Planner. Only one test gets the end of a day, so that no certificate expires. A subtest waits
// for its parent's trials, whose boundary it would move.
func (p *clockPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	r.Plan.Faults = map[string]fault.Schedule{}
	r.Packs = map[string]planning.TrialPack{}
	r.NeedsOwnProcess = true // a repeated test has other times than the reference run
	hasDay := false
	for _, s := range p.searched.Narrow(&r, p.hasTrialsFor) {
		trials := p.untried[s.Name]
		isInParentsTrial := slices.ContainsFunc(s.Parents, func(parent string) bool { return r.Covers[parent] != nil })
		i := slices.IndexFunc(trials, func(t clockTrial) bool { return !hasDay || !t.endsDay() })
		if isInParentsTrial || i < 0 {
			continue
		}
		hasDay = hasDay || trials[i].endsDay()
		r.Plan.Faults[s.Name] = trials[i].schedule()
		r.Covers[s.Name] = planning.KeysOf(trials[i])
		r.Packs[s.Name] = &readingsPack{trial: trials[i]}
		p.untried[s.Name] = slices.Delete(trials, i, i+1)
	}
	return r
}

// A readingsPack implements planning.TrialPack for the equal readings of one trial. The first may fail the test and be excused,
// because the code works between them, which must not hide a later pair that really can be equal.
type readingsPack struct {
	trial clockTrial
	// isRepeated limits the trial to one further run, because a round goes on only while its count of trials falls.
	isRepeated bool
}

// KeepUnreached implements planning.TrialPack.
func (p *readingsPack) KeepUnreached(test *suite.TestRun, next *suite.FaultPlan) []planning.TrialKey {
	planned := p.trial.schedule()
	unreached := slices.DeleteFunc(slices.Clone(planned), func(f engine.Fault) bool { return slices.Contains(test.Faults, f) })
	isCutOff := len(unreached) > 0 && len(unreached) < len(planned)
	if !isCutOff || p.isRepeated {
		return nil
	}
	p.isRepeated = true
	next.Faults[test.Name] = unreached
	return planning.KeysOf(p.trial)
}
