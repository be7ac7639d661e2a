package faults

import (
	"hash/fnv"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
)

// A remembered orders the schedules of a search by what earlier searches have tried. Without a memory, it changes nothing.
type remembered struct{ *tried.ScenarioMemory }

func keyOf(s fault.Schedule) uint64 {
	sum := fnv.New64a()
	sum.Write([]byte(Identify(s)))
	return sum.Sum64()
}

// inTurn returns the phases once for each cohort of their schedules: first for those that have never passed, and last for those
// of the latest search. All of them run before any pair, because their outcomes choose the pairs.
func (m remembered) inTurn(phases []phase) (all []phase) {
	if m.ScenarioMemory == nil {
		return phases
	}
	var keys []uint64
	for _, p := range phases {
		for i := range p.n {
			keys = append(keys, keyOf(p.make(i)))
		}
	}
	for _, cohort := range m.Passed.Cohorts(keys) {
		for _, p := range phases {
			p.omits = func(s fault.Schedule) bool { return !cohort[keyOf(s)] }
			all = append(all, p)
		}
	}
	return all
}

// hasPassed reports whether a schedule has passed before.
func (m remembered) hasPassed(s fault.Schedule) bool {
	return m.ScenarioMemory != nil && m.Passed[keyOf(s)] > 0
}

// draw returns the number from which the random schedule i is drawn. Each search draws other ones.
func (m remembered) draw(i int) uint64 {
	if m.ScenarioMemory == nil {
		return uint64(i)
	}
	return uint64(m.Earlier)<<32 + uint64(i)
}

// note records a schedule that no verdict needs again. A failure is needed, and so is the first run that exercises a check, such
// as a "sometimes". judged holds the checks that the search has exercised before.
func (m remembered) note(s fault.Schedule, o *ScheduleOutcome, judged []string) {
	isFirstToJudge := slices.ContainsFunc(o.Reach.Judged, func(name string) bool { return !slices.Contains(judged, name) })
	if m.ScenarioMemory != nil && o.Status == string(run.Judged) && !o.Red && !isFirstToJudge {
		m.MarkPassed(keyOf(s))
	}
}
