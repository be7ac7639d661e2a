package faults

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// failedRenewals is how many updates of a Lease fail in a row. With client-go's usual settings, a
// leader sends at most 12 before its renew deadline.
const failedRenewals = 16

// lostLeases returns schedules in which a leader that runs its own election loses the Lease during
// its first write for the user: the Lease is stolen, the leader is cut off until the Lease has
// expired, or its renewals fail while its other requests succeed.
func (g generator) lostLeases(in windows) []fault.Schedule {
	for s := range g.candidateSteps(g.firstUserStep(), in) {
		i := slices.IndexFunc(g.scenario.Controllers, func(c scenario.Controller) bool { return c.Name == s.Point.Process && c.ElectsItself() })
		if i < 0 || !engine.IsWrite(s.Point.Verb) {
			continue
		}
		key := g.scenario.Controllers[i].Lease
		until := slices.IndexFunc(g.reference.steps, func(other engine.Step) bool { return other.Point == s.Point })
		election := state.ElectionAfter(&engine.Trace{Steps: g.reference.steps[:until]}, key, g.scenario.Replicas()[key])
		if election.Holder != s.Point.Process {
			continue
		}
		all := []fault.Schedule{
			{{Point: s.Point.String(), Effect: fault.Steal(true)}},
			{{Point: s.Point.String(), Effect: fault.Pause(election.Duration*4/3 + 5*time.Second)}},
		}
		if renewals := g.failingRenewals(s.Point.Process, election.Ref, until); len(renewals) > 0 {
			all = append(all, renewals)
		}
		return all
	}
	return nil
}

// failingRenewals returns faults that reject a process's next writes to a Lease after the given step.
func (g generator) failingRenewals(process string, ref engine.Ref, from int) (schedule fault.Schedule) {
	next := slices.IndexFunc(g.reference.steps[from:], func(s engine.Step) bool {
		return s.Point.Process == process && len(s.Changes) > 0 && s.Changes[0].Ref == ref
	})
	if next < 0 {
		return nil
	}
	for point := g.reference.steps[from+next].Point; len(schedule) < failedRenewals && !g.inScenarioSchedule(point.String()); point.N++ {
		schedule = append(schedule, engine.Fault{Point: point.String(), Effect: fault.Status(http.StatusInternalServerError)})
	}
	return schedule
}
