package triage

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Confirm runs a failing case again, with all that a finding shows. If no time is left for that, Confirm returns seen,
// which is the run that has failed, and false.
func Confirm(t *loop.T, c loop.Case, seen *run.Result) (_ *run.Result, confirmed bool) {
	c.Confirm, c.Stacks, c.ForReports = true, true, true
	if r := t.One(c); !r.Aborted() {
		return r.Result, true
	}
	return seen, false
}

// Examine studies the named check, which fails in the run r of a case. isState is false for a failure that is an event,
// and thus cannot heal.
func Examine(t *loop.T, c loop.Case, r *run.Result, name string, isState bool) (s loop.Study) {
	c.Confirm, c.Stacks, c.ForReports = false, false, false
	if isState && consequence.HealingApplies(r.Scenario, name) {
		s.Healing = consequence.HealingOf(func(a run.Aftermath) *run.Result {
			longer := c
			longer.Aftermath = a
			return t.One(longer).Result
		}, name)
	}
	s.NeedsTiming = NeedsTiming(func(c loop.Case) *run.Result { return t.One(c).Result }, c, r.Scenario, name)
	return s
}

// IsUnrest reports whether the named check of a scenario objects to an operator that never stops writing.
func IsUnrest(s *run.LoadedScenario, name string) bool {
	return name == check.HotLoop || slices.ContainsFunc(s.Expect, func(c check.Check) bool {
		switch c.Demand.(type) {
		case *check.FlappingEnds, *check.LoopsEnd, *check.GrowthEnds:
			return c.Name == name
		}
		return false
	})
}
