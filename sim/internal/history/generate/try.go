package generate

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// queueHistory spawns the task that tries a history. In a sharded search only one shard runs the history.
func (s *SampleSearch) queueHistory(priority action.Priority, h action.History) {
	s.tryLater(priority, s.campaign.Shard, h, func(*run.Result) {})
}

// tryLater spawns the task that tries a history, which the given shard runs. Unless the history is left out, the task
// goes on with then, whose run is nil unless the history has happened as planned.
func (s *SampleSearch) tryLater(priority action.Priority, shard Shard, h action.History, then func(*run.Result)) {
	s.later(priority, func(t *loop.T) {
		if r, leftOut := s.try(t, priority, shard, h); !leftOut {
			then(r)
		}
	})
}

// try runs and evaluates a history, which the given shard runs. The run is nil unless the history has happened as planned.
func (s *SampleSearch) try(t *loop.T, priority action.Priority, shard Shard, h action.History) (_ *run.Result, leftOut bool) {
	script := h.Script(&s.Target)
	if script.Unusable {
		return nil, false
	}
	r, leftOut := s.attempt(t, priority, shard, h)
	if leftOut {
		return nil, true
	}
	return s.evaluate(priority, h, script, r), false
}

// attempt runs a history whose script is usable, and reports nothing. The run is nil if the scenario is invalid.
func (s *SampleSearch) attempt(t *loop.T, priority action.Priority, shard Shard, h action.History) (_ *run.Result, leftOut bool) {
	c := s.counted(h, 1)
	switch {
	case priority == action.Uncounted:
		c.Budget = nil
	case h.Oracle != "" || priority == action.Contracts || isOfInputs(priority):
		c.Units = 0 // a baseline promises that its budget reaches a history, and released baselines know none of these
	}
	if !shard.owns(s, h) {
		c.World = foreign{s}
	}
	r := t.One(c)
	if wasLeftOut(r) {
		isMissed := priority != action.Chains && r.Digest != leftToOthers{} && !s.campaign.repeatsRecreation(s.Kind(), h) // chains never run out
		s.agenda.leftOut = s.agenda.leftOut || isMissed
		return nil, true
	}
	return usable(r), false
}

// evaluate counts the run of a history, and spawns the analysis of its failures. It returns the run if the history has
// happened as planned, and otherwise nil.
func (s *SampleSearch) evaluate(priority action.Priority, h action.History, script *action.Script, r *run.Result) *run.Result {
	s.Tally.Histories++
	if IsCutShort(h, r) {
		s.Tally.try(h.Changes())
		return r
	}
	h.Limits = engine.Limits{} // the histories that follow from this one get a verdict
	symptoms := s.symptomsOf(r)
	if why := skipReason(r); why != "" && len(symptoms) == 0 {
		s.Tally.Skipped[why]++
		return nil
	}
	s.Tally.try(h.Changes())
	s.Tally.vary(script.Varied)
	s.investigator.noteWaived(script, r)
	switch {
	case isOfInputs(priority): // the corpus chooses the worlds that get faults
	case len(symptoms) == 0:
		s.Novel.follow(h, script, r)
	default:
		s.Novel.followFailing(h, script, r)
	}
	if len(symptoms)+len(s.contractor.breachesIn(r)) > 0 {
		s.analyseLater(h, r)
	}
	return r
}

// analyseLater spawns the task that finds the mistakes behind a failing run.
func (s *SampleSearch) analyseLater(h action.History, r *run.Result) {
	inputs := s.world.Identify(&h)
	s.later(action.Uncounted, func(t *loop.T) {
		t.Analyse(func() {
			s.contractor.reportBreaches(t, h, r)
			s.investigator.investigate(t, h, r)
		})
		// The finding of a denial grants the permission, and the history can then show more.
		if FailedCheck(r, check.NoForbidden) != nil && s.world.Identify(&h) != inputs {
			s.queueHistory(action.Urgent, h)
		}
	})
}
