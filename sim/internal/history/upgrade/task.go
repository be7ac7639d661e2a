package upgrade

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Succession is one operator that takes over from another, with one sample.
type Succession struct {
	// Load returns the world of a takeover.
	Load func(Takeover) (loop.World, error)
	// Fresh returns the cases that create the sample with only the operator that runs last in a takeover.
	Fresh   func(Takeover) []loop.Case
	Seed    uint64
	Waivers []oracle.Waiver
}

// An UpgradeTest compares an upgrade with a control, in which the old operator takes over from itself. A hazard that shows in the
// control too comes from the restart, and not from the new code.
type UpgradeTest struct {
	Change, Control Succession
	// Known reports whether a hazard has a finding already, and so needs no control.
	Known func(id string) bool
}

// A TakeoverResult is what one takeover shows.
type TakeoverResult struct {
	Run     *run.Result
	Hazards []Hazard
	// Overwrites reports that the two versions overwrite each other's writes while both run. The takeover was then
	// repeated without such an overlap.
	Overwrites bool
}

// Run is the task that tests one takeover. converged reports that the old operator has finished its work by then. An
// error says why the upgrade cannot run.
func (u *UpgradeTest) Run(t *loop.T, takeover Takeover, converged bool) (o TakeoverResult, _ error) {
	trial, err := u.Change.run(t, takeover, converged)
	if err == nil && !takeover.Apart && HotLoop(trial.Result) != nil && trial.Result.Trace.End < trial.From+Overlap {
		// The engine has stopped the run, but in a cluster the loop ends with the old pod.
		takeover.Apart, o.Overwrites = true, true
		trial, err = u.Change.run(t, takeover, converged)
	}
	if err != nil {
		return o, err
	}
	o.Run = trial.Result
	hazards := slices.DeleteFunc(trial.Hazards(), func(h Hazard) bool { return u.Known(h.ID()) })
	if len(hazards) == 0 {
		return o, nil
	}
	if control, err := u.Control.run(t, takeover, converged); err == nil { // without a control, nothing is reported
		usual := control.Hazards()
		o.Hazards = slices.DeleteFunc(hazards, func(h Hazard) bool {
			return slices.ContainsFunc(usual, func(other Hazard) bool { return other.ID() == h.ID() })
		})
	}
	return o, nil
}

// run runs a takeover, and the runs that it is compared with.
func (s *Succession) run(t *loop.T, takeover Takeover, converged bool) (*UpgradeTrial, error) {
	w, err := s.Load(takeover)
	if err != nil {
		return nil, err
	}
	results := t.Run(append([]loop.Case{{World: w, Seed: s.Seed, Stacks: true}}, s.Fresh(takeover)...)...)
	if r := results[0]; behaviour.ObservationOf(r.Result) == nil {
		return nil, fmt.Errorf("the run has no verdict: %s %s", r.Status, r.Detail)
	} else if t.Stopped() { // without the fresh runs, every difference would look like a hazard
		return nil, context.Cause(t.Context())
	}
	trial := &UpgradeTrial{Result: results[0].Result, From: takeover.Last(), Converged: converged, Rollback: takeover.Rollback, Waivers: s.Waivers}
	for _, r := range results[1:] {
		if fresh := behaviour.ObservationOf(r.Result); fresh != nil {
			trial.Fresh = append(trial.Fresh, fresh)
		}
	}
	return trial, nil
}
