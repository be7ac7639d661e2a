package run

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// ExactPoint returns the name of the decision that a fault's pattern has selected in a run. It returns any other point
// unchanged.
func ExactPoint(t *engine.Trace, point string) string {
	if matches := t.Matches[point]; len(matches) > 0 && strings.HasSuffix(point, " #"+strconv.Itoa(len(matches))) {
		return matches[len(matches)-1].String()
	}
	return point
}

// ExactSchedule returns the schedule of a run's scenario, with the selected decisions in the place of patterns.
func (r *Result) ExactSchedule() []scenario.Fault {
	all := slices.Clone(r.Scenario.Schedule)
	for i := range all {
		if r.Trace != nil && !slices.Contains(r.Unapplied, all[i].Point) {
			all[i].Point = ExactPoint(r.Trace, all[i].Point)
		}
	}
	return all
}
