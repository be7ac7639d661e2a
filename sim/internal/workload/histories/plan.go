package histories

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// begin runs the history that only creates the object, and plans the others from what it shows.
func (s *Subject) begin(ctx context.Context) error {
	r, err := s.try(ctx, history.History{})
	if r == nil || err != nil {
		return err
	}
	s.Observe(r.Trace)
	s.creation = s.creationOf(r)
	for _, p := range proposalsFor(s.Subject) {
		s.proposed[p.Script(&s.Target).Name] = true
		s.propose(p)
		for _, step := range p.Steps {
			switch step.Action.(type) {
			case history.Edit, history.EditUnready, history.Withhold: // a chain draws its own edits, and begins with all dependencies in place
			default:
				if len(p.Initial) == 0 && p.Oracle == "" {
					s.actions = append(s.actions, step.Action)
				}
			}
		}
	}
	s.surveyor.planFields()
	s.contractor.plan(r.Trace)
	for _, sample := range s.Samples {
		s.branch(sample, history.OtherSamples)
		s.queueHistory(history.OtherSamples, history.Sequence(history.Edit{Changes: sample}))
		s.queueHistory(history.OtherSamples, history.Sequence(history.Revert{}).From(sample...))
	}
	return nil
}

// proposalsFor returns the histories that the actions and the oracles propose, by priority.
func proposalsFor(s *history.Subject) []history.Proposal {
	all := append(s.Proposals(), oracle.Proposals(s)...)
	slices.SortStableFunc(all, func(a, b history.Proposal) int { return int(a.Priority - b.Priority) })
	return all
}

// propose queues a history and, if it is racy, its other timings.
func (s *Subject) propose(p history.Proposal) {
	if p.Oracle != "" && s.campaign.Filter != nil {
		return
	}
	if p.Priority == history.Contracts { // a webhook may reject one of the history's changes
		s.surveyor.queueCombined(p.Priority, p.History)
		return
	}
	s.queueHistory(p.Priority, p.History)
	if p.Racy {
		for _, h := range s.OtherTimings(p.History) {
			s.queueHistory(max(p.Priority, history.Timings), h)
		}
	}
}

func (s *Subject) queueHistory(priority history.Priority, h history.History) {
	s.tryLater(priority, s.campaign.Shard, h, nil)
}

// branch queues the creation of the object with some changes. If the operator then creates other kinds of
// children than before, the actions that apply to those follow, and so do the deletions.
func (s *Subject) branch(initial []delta.Change, priority history.Priority) {
	s.tryLater(priority, Shard{}, history.History{Initial: initial}, func(r *simrun.Result) {
		if r == nil {
			return
		}
		other := history.Subject{Target: s.Target}
		other.Manifest = delta.Apply(s.Manifest, initial...)
		other.Observe(r.Trace)
		proposals := proposalsFor(&other)
		isNew := func(p history.Proposal) bool { return p.Oracle == "" && !s.proposed[p.Script(&s.Target).Name] }
		if !slices.ContainsFunc(proposals, isNew) {
			return
		}
		for _, p := range proposals {
			if isNew(p) || p.Priority == history.Deletions {
				s.proposed[p.Script(&s.Target).Name] = true
				s.queueHistory(max(priority, p.Priority), p.From(initial...))
			}
		}
	})
}

// chains runs chains of actions, drawn from the seed, until there have been total.
func (s *Subject) chains(ctx context.Context, total int) error {
	if s.Tally.chains >= total || len(s.actions) == 0 {
		return nil
	}
	s.Tally.chains++
	s.later(history.Chains, func(ctx context.Context) error { return s.chains(ctx, total) })
	h := s.Chain(s.random, s.actions)
	if len(h.Steps) == 0 || s.leaves(s.campaign.Shard, h) {
		return nil
	}
	_, err := s.try(ctx, h)
	return err
}

// try runs a history and handles its failures. The result is nil unless the history happened as planned.
func (s *Subject) try(ctx context.Context, h history.History) (*simrun.Result, error) {
	script := h.Script(&s.Target)
	if script.Unusable || s.repeatsRecreation(h) {
		return nil, nil
	}
	// A baseline promises that its budget reaches a history, and released baselines know no histories for contracts.
	if h.Oracle == "" && s.queue.current != history.Contracts {
		s.spent++
	}
	r, err := s.run(h)
	if err != nil || ctx.Err() != nil {
		return nil, err
	}
	s.Tally.Histories++
	if IsCutShort(h, r) {
		s.Tally.try(h.Changes())
		return r, nil
	}
	h.Limits = engine.Limits{} // the histories that follow from this one get a verdict
	symptoms := s.symptomsOf(r)
	if why := skipReason(r); why != "" && len(symptoms) == 0 {
		s.Tally.Skipped[why]++
		return nil, nil
	}
	s.Tally.try(h.Changes())
	s.investigator.noteWaived(script, r)
	if err := s.contractor.reportBreaches(ctx, h, r); err != nil {
		return nil, err
	}
	if len(symptoms) == 0 {
		s.Novel.follow(h, script, r)
		return r, nil
	}
	s.Novel.followFailing(h, script, r)
	return r, s.investigator.investigate(ctx, h, r, maxInvestigations)
}

// repeatsRecreation reports whether h would only show again, at the cost of a hot loop, that the operator
// ignores a deletion in progress.
func (s *Subject) repeatsRecreation(h history.History) bool {
	return s.campaign.mistakes[mistake{class: recreatesChildren, subject: s.Kind()}] != nil && slices.ContainsFunc(h.Steps, func(step history.Step) bool {
		deletion, _ := step.Action.(history.Delete)
		return deletion.Propagation != ""
	})
}
