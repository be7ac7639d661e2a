package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// plan spawns the tasks for the histories that follow from the creation of the object.
func (s *SampleSearch) plan() {
	for _, p := range proposalsFor(s.Subject) {
		s.proposed[p.Script(&s.Target).Name] = true
		s.propose(p)
		for _, step := range p.Steps {
			switch step.Action.(type) {
			case action.Edit, action.EditUnready, action.Withhold: // a chain draws its own edits, and begins with all dependencies in place
			default:
				if len(p.Initial) == 0 && p.Oracle == "" {
					s.actions = append(s.actions, step.Action)
				}
			}
		}
	}
	s.surveyor.planFields()
	s.contractor.plan()
	s.worlds.plan()
	for _, sample := range s.Samples {
		s.branch(sample, action.OtherSamples)
		s.queueHistory(action.OtherSamples, action.Sequence(action.Edit{Changes: sample}))
		s.queueHistory(action.OtherSamples, action.Sequence(action.Revert{}).From(sample...))
	}
	s.later(action.Chains, s.chains)
}

// proposalsFor returns the histories that the actions and the oracles propose, by priority.
func proposalsFor(s *action.Subject) []action.Proposal {
	all := append(s.Proposals(), oracle.Proposals(s)...)
	slices.SortStableFunc(all, func(a, b action.Proposal) int { return int(a.Priority - b.Priority) })
	return all
}

// propose queues a history and, if it is racy, its other timings.
func (s *SampleSearch) propose(p action.Proposal) {
	if p.Oracle != "" && s.campaign.Wants != nil {
		return
	}
	if p.Priority == action.Contracts { // a webhook may reject one of the history's changes
		s.surveyor.queueCombined(p.Priority, p.History)
		return
	}
	s.queueHistory(p.Priority, p.History)
	if p.Racy {
		for _, h := range s.OtherTimings(p.History) {
			s.queueHistory(max(p.Priority, action.Timings), h)
		}
	}
}

// branch queues the creation of the object with some changes. If the operator then creates other kinds of
// children than before, the actions that apply to those follow, and so do the deletions.
func (s *SampleSearch) branch(initial []delta.FieldChange, priority action.Priority) {
	s.tryLater(priority, Shard{}, action.History{Initial: initial}, func(r *run.Result) {
		if r == nil {
			return
		}
		other := action.Subject{Target: s.Target}
		other.Manifest = delta.Apply(s.Manifest, initial...)
		other.Observe(r.Trace)
		proposals := proposalsFor(&other)
		isNew := func(p action.Proposal) bool { return p.Oracle == "" && !s.proposed[p.Script(&s.Target).Name] }
		if !slices.ContainsFunc(proposals, isNew) {
			return
		}
		for _, p := range proposals {
			if isNew(p) || p.Priority == action.Deletions {
				s.proposed[p.Script(&s.Target).Name] = true
				s.queueHistory(max(priority, p.Priority), p.From(initial...))
			}
		}
	})
}

const (
	// runsPerChain is the ratio of all histories to chains, and chainsPerDraw how many chains can run side by side.
	runsPerChain, chainsPerDraw = 15, 8
	// maxFutileDraws is how many impossible chains in a row show that a subject has none.
	maxFutileDraws = 100
)

// chains runs chains of actions, drawn from the seed. It waits for all other histories, because those add actions.
func (s *SampleSearch) chains(t *loop.T) {
	left, futile := s.agenda.budget.Limit/runsPerChain, 0
	for left > 0 && futile < maxFutileDraws {
		t.Await(func() bool { return !s.agenda.hasTasksBefore(action.Chains) && s.agenda.pending[action.Chains] == 1 })
		if t.Stopped() || len(s.actions) == 0 || s.agenda.leftOut || s.Tally.Skipped[Inconclusive] >= maxInconclusive {
			return
		}
		for range min(left, chainsPerDraw) {
			left, futile = left-1, futile+1
			if h := s.Chain(s.random, s.actions); len(h.Steps) > 0 && !h.Script(&s.Target).Unusable {
				s.queueHistory(action.Chains, h)
				futile = 0
			}
		}
	}
}
