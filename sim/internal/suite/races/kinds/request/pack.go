package request

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// A footprint says what a trial delays, so that a round can give a test several independent trials.
type footprint struct {
	// delays counts the late operations in each step of the test. It is nil for a trial that must run alone.
	delays map[int]int
	// lane, if set, names the one controller whose writes, or whose replies, are late. Those follow each other anyway, so a delay
	// of one does not undo that of another.
	lane string
}

// footprintOf takes the operations that a trial delays, and the relation of its aims.
func footprintOf(relation string, late []*predicted) footprint {
	f := footprint{delays: map[int]int{}}
	for _, o := range late {
		f.delays[o.step]++
	}
	leavesLane := func(o *predicted) bool { return !o.Reconciles || o.Queue != late[0].Queue }
	if !slices.ContainsFunc(late, leavesLane) {
		f.lane = late[0].Queue + " " + relation
	}
	return f
}

// maxPacked is the most trials that one test gets in a round, so that a failure shrinks quickly.
const maxPacked = 5

// A pack holds the trials that one round gives to one test.
type pack []trial

// admits reports whether a trial is independent of those in the pack. room is how many delays fit into a step.
func (p pack) admits(t trial, room int) bool {
	if len(p) == 0 {
		return true
	}
	if len(p) == maxPacked || t.delays == nil || p[0].delays == nil {
		return false
	}
	for step, count := range t.delays {
		for _, other := range p {
			if other.delays[step] == 0 {
				continue
			}
			count += other.delays[step]
			if t.lane == "" || t.lane != other.lane || count > room {
				return false
			}
		}
	}
	return true
}

// divide returns the pack that begins with the first of some trials, and the other trials.
func (s *survey) divide(trials []trial) (next pack, left []trial) {
	for _, t := range trials {
		if next.admits(t, s.delaysPerStep()) {
			next = append(next, t)
		} else {
			left = append(left, t)
		}
	}
	return next, left
}

// A dealtPack implements planning.TrialPack.
type dealtPack struct {
	trials pack
	limits planning.FaultLimits
	// hasActed says for each trial whether it has chosen a fault in the last run.
	hasActed []bool
}

func (s *survey) dealt(trials ...trial) *dealtPack {
	return &dealtPack{trials: trials, limits: s.FaultLimits}
}

// rule returns the rule for the next run.
func (d *dealtPack) rule() suite.Rule {
	d.hasActed = make([]bool, len(d.trials))
	var rules []suite.Rule
	for i, t := range d.trials {
		own := runquery.Either(t.rules...)
		rules = append(rules, func(o *suite.Operation) engine.Fault {
			f := own(o)
			if f != (engine.Fault{}) {
				d.hasActed[i] = true
			}
			return f
		})
	}
	return d.limits.Restrain(runquery.Either(rules...))
}

// KeepUnreached implements planning.TrialPack. The rules of trials that share a pack have no state.
func (d *dealtPack) KeepUnreached(test *suite.TestRun, next *suite.FaultPlan) []planning.TrialKey {
	var idle pack
	for i, t := range d.trials {
		if !d.hasActed[i] {
			idle = append(idle, t)
		}
	}
	if len(idle) == 0 || len(idle) == len(d.trials) {
		return nil
	}
	d.trials = idle
	next.Rules[test.Name] = d.rule()
	delete(next.Faults, test.Name)
	return planning.KeysOf(idle...)
}
