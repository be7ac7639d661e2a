package confirm

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// retarget returns a schedule whose faults hit other occurrences of their requests and events, or nil if none is left
// to try. On a real server an operator meets other conflicts, so its third status update may be the simulation's
// fourth. original is the schedule of the simulated run, and current that of the real one. tried is updated.
func retarget(original, current []scenario.Fault, simulated, actual *engine.Trace, tried map[string]bool) []scenario.Fault {
	next := slices.Clone(current)
	moved := false
	for i := range next {
		tried[next[i].Point] = true
		for _, point := range counterparts(original[i].Point, simulated, actual) {
			if !tried[point] {
				next[i].Point, moved = point, true
				break
			}
		}
	}
	if !moved {
		return nil
	}
	return next
}

// counterparts returns the steps of a real run that may stand for one of the simulated run, the likeliest first. They
// have the same verb and object, and follow the same step of the timeline.
func counterparts(point string, simulated, actual *engine.Trace) []string {
	at := slices.IndexFunc(simulated.Steps, func(s engine.Step) bool { return s.Point.String() == point })
	if at < 0 {
		return nil
	}
	name, phase := simulated.Steps[at].Point.Name(), 0
	for i := range simulated.Steps[:at] {
		if state.IsUserAction(&simulated.Steps[i]) {
			phase++
		}
	}
	ours, theirs := occurrences(simulated, name, phase), occurrences(actual, name, phase)
	if len(theirs) == 0 {
		return nil
	}
	index, last := slices.Index(ours, point), len(theirs)-1
	fromEnd := max(0, last-(len(ours)-1-index))
	return []string{theirs[fromEnd], theirs[min(index, last)], theirs[max(0, fromEnd-1)]}
}

// occurrences returns the points with a name that follow the given number of steps of the timeline.
func occurrences(t *engine.Trace, name string, phase int) (points []string) {
	for i := range t.Steps {
		s := &t.Steps[i]
		if phase == 0 && s.Point.Name() == name {
			points = append(points, s.Point.String())
		}
		if state.IsUserAction(s) {
			phase--
		}
	}
	return points
}
