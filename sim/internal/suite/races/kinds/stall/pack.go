package stall

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// fill adds the first trials that fit into one round to a pack, and returns the others too.
func (s *stallSurvey) fill(pack, trials []stallTrial) (_, left []stallTrial) {
	for i, t := range trials {
		switch {
		case len(pack) == maxPacked:
			return pack, append(left, trials[i:]...)
		case s.fits(t, pack):
			pack = append(pack, t)
		default:
			left = append(left, t)
		}
	}
	return pack, left
}

func planOf(pack []stallTrial) wire.StallPlan {
	plan := wire.StallPlan{OnlyStalls: true}
	for _, t := range pack {
		plan.Stalls = append(plan.Stalls, t.PlannedStall)
		if t.aim.hasPartner {
			plan.Stalls = append(plan.Stalls, t.partner)
		}
	}
	return plan
}

// fits reports whether a round that has some trials can take one more, without using up the test's time.
func (s *stallSurvey) fits(t stallTrial, pack []stallTrial) bool {
	if len(pack) == 0 {
		return true
	}
	total := t.Delay
	for _, other := range pack {
		if t.interferes(other) {
			return false
		}
		total += other.Delay
	}
	return total <= s.total
}

// interferes reports whether one of two stalls would probably undo the order that the other is meant to cause.
func (t stallTrial) interferes(other stallTrial) bool {
	if t.holdsTest != other.holdsTest || t.SyncPoint == other.SyncPoint { // a late test waits for a late controller
		return true
	}
	apart := (t.at - other.at).Abs()
	holdsRival := t.goroutine == other.rival || t.rival == other.goroutine
	if holdsRival {
		return apart < max(t.Delay, other.Delay)
	}
	// After the first of two stalls between one wait and the next, the rival has already passed both.
	return t.goroutine == other.goroutine && apart < time.Microsecond
}

// dealtStalls implements planning.TrialPack.
type dealtStalls struct{ trials []stallTrial }

// KeepUnreached implements planning.TrialPack.
func (d *dealtStalls) KeepUnreached(test *suite.TestRun, next *suite.FaultPlan) []planning.TrialKey {
	var idle []stallTrial
	for _, t := range d.trials {
		hasActed := slices.ContainsFunc(test.Stalls, func(applied wire.AppliedStall) bool { return applied.Point() == t.SyncPoint })
		if t.IsPlanned() && !hasActed {
			idle = append(idle, t)
		}
	}
	if len(idle) == 0 || len(idle) == len(d.trials) {
		return nil
	}
	d.trials = idle
	next.Stalls[test.Name] = planOf(idle)
	return planning.KeysOf(idle...)
}
