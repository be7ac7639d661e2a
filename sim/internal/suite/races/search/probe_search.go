package search

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A prober is the task that runs the probes of one suite.
//
// The novel probes run first. Further ones find less than the planned trials, so a search for some time begins them only when
// all suites have had those trials, and a search with a budget runs them beside the rounds. Either way they cost at most as
// much as the rounds, by estimates from the reference run.
type prober struct {
	search *suiteSearch
	// left holds the probes that have not been dealt.
	left []numberedProbe
	// roundCost and startCost are the estimates for a whole round, and for a run without tests.
	roundCost, startCost int
	// dealtCost is the estimate for all probes that have been dealt, in all shards.
	dealtCost int
	// doubts counts the suspicions of each ID that have not been confirmed.
	doubts map[string]int
}

type numberedProbe struct {
	probes.Planned
	// number counts from 1.
	number  int
	isNovel bool
}

const (
	// furtherWeight makes a further probe count as that many, because it finds less than a novel one.
	furtherWeight = 6
	// probesPerTurn is how many probes a suite asks for at a time.
	probesPerTurn = 16
)

// spawnProbes starts the probes for the reference run r.
func spawnProbes(t *loop.T, s *suiteSearch, r *suite.SuiteResult) {
	if r.Missing.Contains(capability.QueueTracing) {
		return
	}
	plan := probes.Plan(r)
	p := &prober{search: s, roundCost: loop.CostOf(loop.SuiteStart, r.Operations), doubts: map[string]int{}}
	p.startCost = loop.CostOf(loop.SuiteStart, operationsOfSetUp(r))
	for i, planned := range slices.Concat(plan.Novel, plan.Further) {
		p.left = append(p.left, numberedProbe{Planned: planned, number: i + 1, isNovel: i < len(plan.Novel)})
	}
	s.Probes.Planned = len(plan.Novel)
	if len(p.left) > 0 {
		t.Spawn(loop.NovelProbe, p.run)
	}
}

// operationsOfSetUp counts the operations that a run has whichever tests it selects.
func operationsOfSetUp(r *suite.SuiteResult) (count int) {
	for _, test := range r.Tests {
		if test.Kind == wire.SuiteNode {
			count += len(test.Operations)
		}
	}
	return count
}

func (p *prober) run(t *loop.T) {
	for len(p.left) > 0 && !t.Stopped() {
		mayGoOn := t.Await(p.isDue)
		if !mayGoOn {
			return
		}
		t.Reorder(p.nextPlace().InTurn(p.dealtCost))
		dealt := p.deal()
		var cases []loop.Case
		for _, probe := range dealt {
			cases = append(cases, p.caseOf(t, p.scheduleOf(probe.Planned)))
		}
		next := 0
		for _, result := range t.Each(slices.Values(cases)) {
			if r := p.search.runner.ResultOf(t, result); r != nil {
				p.examine(t, dealt[next], r)
			}
			next++
		}
	}
}

// nextPlace returns the place of the next probe in the loop's queue.
func (p *prober) nextPlace() loop.Order {
	if p.left[0].isNovel {
		return loop.NovelProbe
	}
	return loop.FurtherProbe
}

// isDue reports whether the next probe may run. Even a novel probe waits for one round, without which the
// search would have no verdict, and for the analysis of that round's failures.
func (p *prober) isDue() bool {
	s := p.search
	if p.left[0].isNovel {
		hasRound := s.Rounds > 0 || s.hasEnded
		return hasRound && !s.isBehind()
	}
	if s.options.Budget > 0 {
		return p.canAfford()
	}
	return p.canAfford() && !s.isBehind() && runquery.HoldsForAll(s.allSuites, (*suiteSearch).hasRunAllTrials)
}

// canAfford reports whether the rounds pay for another probe. A search with a budget knows their number in advance.
func (p *prober) canAfford() bool {
	rounds := p.search.options.Budget
	if rounds == 0 {
		rounds = max(p.search.Rounds, 1)
	}
	return p.left[0].isNovel || p.dealtCost < rounds*p.roundCost
}

// deal takes the next probes of one sort, and returns those of this shard.
func (p *prober) deal() (own []numberedProbe) {
	o := p.search.options
	isNovel := p.left[0].isNovel
	for len(p.left) > 0 && len(own) < probesPerTurn && p.left[0].isNovel == isNovel && p.canAfford() {
		probe := p.left[0]
		p.left = p.left[1:]
		cost := p.startCost + probe.Operations
		if !isNovel {
			cost *= furtherWeight
		}
		p.dealtCost += cost
		if o.Shards == 0 || (probe.number-1)%o.Shards == o.Shard-1 {
			own = append(own, probe)
		}
	}
	return own
}

func (p *prober) scheduleOf(planned probes.Planned) races.Schedule {
	s := races.Schedule{Seed: p.search.Suite.Seed, Probe: new(planned.PlannedProbe)}
	for _, name := range planned.Tests {
		s.Entries = append(s.Entries, races.FaultedTest{Name: name})
	}
	return s
}

func (p *prober) caseOf(t *loop.T, s races.Schedule) loop.Case {
	return p.search.runner.Case(t, p.search.Suite.Case(s.Seed, s.Plan()))
}

// examine counts the run of a probe, and confirms what the rules suspect in it.
func (p *prober) examine(t *loop.T, probe numberedProbe, r *suite.SuiteResult) {
	p.search.charge(races.OfProbes, r)
	counts := &p.search.Probes
	if probe.isNovel {
		counts.Tried++
	} else {
		counts.Further++
	}
	suspicions := probes.Judge(r)
	if why := probes.WhyNotProbed(r, probe.Test); why != probes.Probed && len(suspicions) == 0 {
		if counts.NotProbed == nil {
			counts.NotProbed = map[string][]string{}
		}
		counts.NotProbed[string(why)] = append(counts.NotProbed[string(why)], probe.Test)
	}
	isSeen := map[string]bool{}
	for _, v := range suspicions {
		id := symptom.IdentifyViolation(p.search.Suite, v)
		if !isSeen[id] {
			isSeen[id] = true
			p.settle(t, probe, v, id)
		}
	}
}

// maxDoubts is how often a suspicion of one mistake gets its further runs.
const maxDoubts = 3

// settle makes a finding of a violation, if two more runs show it too: one in a fresh process, and one with another seed.
func (p *prober) settle(t *loop.T, probe numberedProbe, v probes.RuleViolation, id string) {
	s := p.search
	if i := slices.IndexFunc(s.Races, func(known *races.Race) bool { return known.ID == id }); i >= 0 {
		s.Races[i].Runs++
		return
	}
	if p.doubts[id] == maxDoubts {
		return
	}
	schedule := p.scheduleOf(probe.Planned)
	if v.IsBeforeDeletion { // the first run has waited only briefly
		schedule.Probe = &wire.PlannedProbe{Action: wire.ProbeEnqueue, After: v.After, IsPaced: probe.Action == wire.ProbeSurvey}
	}
	var race *races.Race
	for _, attempt := range []races.Schedule{schedule.Reseeded(1), schedule} {
		r := p.search.runner.ResultOf(t, t.One(p.caseOf(t, attempt)))
		if r == nil {
			s.Advice = append(s.Advice, races.ControllerAdvice{Kind: unconfirmedProbe, Place: v.Lines[0], Text: describeUnconfirmed(probe.Test, v)})
			return
		}
		s.charge(races.OfProbes, r)
		again := probes.Judge(r)
		i := slices.IndexFunc(again, func(other probes.RuleViolation) bool { return symptom.IdentifyViolation(s.Suite, other) == id })
		if i < 0 {
			p.doubts[id]++
			return
		}
		race = symptom.RaceOfViolation(s.Suite, attempt, r, again[i])
	}
	race.First = probe.number
	race.Kubernetes = s.Kubernetes[len(s.Kubernetes)-1].Version
	s.Races = append(s.Races, race)
	if s.options.Found != nil {
		s.options.Found(s.Suite, race)
	}
}

// unconfirmedProbe is the kind of the advice about a violation that the search had no time to repeat.
const unconfirmedProbe = "unconfirmed probe"

func describeUnconfirmed(test string, v probes.RuleViolation) string {
	return fmt.Sprintf("the search ended before it had repeated a probe of %q, in which %s, at %s", test, v.Title, v.Lines[0])
}
