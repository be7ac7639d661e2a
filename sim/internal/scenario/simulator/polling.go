package simulator

import (
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/polling"
)

// SkipPollsSetting is the key of the setting that skips the equal turns of polling loops.
const SkipPollsSetting = "controllers.skipPolls"

var pollingSettings = fakekit.Settings(struct {
	SkipPolls bool `setting:"controllers.skipPolls" about:"whether a controller from a source tree is paused between the turns of a polling loop that changes nothing; ignored if a check counts requests"`
}{})

// skipsPolls reports whether the scenario asks to skip polls, and has no check that needs every turn.
func (s *compiled) skipsPolls() bool {
	on, _ := strconv.ParseBool(s.Given.Settings[SkipPollsSetting]) // false if unset
	return on && !slices.ContainsFunc(s.Expect, func(c check.Check) bool {
		_, countsRejections := c.Demand.(*check.Refused)
		return countsRejections || c.Demand.Traits().Exact
	})
}

// driver returns the engine that the agent calls.
func (w *SimulatedCluster) driver() protocol.Engine {
	if !w.compiled.skipsPolls() || w.ending.options.inRealTime() {
		return w
	}
	w.skipper = polling.NewSkipper(deadlines{w}, w.controllers())
	return skippingWorld{w}
}

// ClusterOf returns the cluster behind the engine that a Runner has created, or nil if the scenario's initial state is
// invalid. The function paused returns the processes that are paused, which an engine that wraps e must pass on.
func ClusterOf(e protocol.Engine) (w *SimulatedCluster, paused func() []string) {
	if skipping, ok := e.(skippingWorld); ok {
		return skipping.SimulatedCluster, skipping.Paused
	}
	w, _ = e.(*SimulatedCluster)
	return w, func() []string { return nil }
}

// A skippingWorld is a SimulatedCluster whose controllers are paused while they only poll.
type skippingWorld struct{ *SimulatedCluster }

// Quiesced implements protocol.Engine.
func (w skippingWorld) Quiesced(now time.Duration, arrivals []protocol.Arrival) protocol.Turn {
	w.skipper.Arrived(arrivals)
	turn := w.SimulatedCluster.Quiesced(now, arrivals)
	turn.Until = w.skipper.Plan(now, &turn)
	return turn
}

// Paused tells the coordinator which processes to pause.
func (w skippingWorld) Paused() []string { return w.skipper.Paused() }

// Connect implements protocol.Caller.
func (w skippingWorld) Connect(post protocol.Post) {
	w.SimulatedCluster.Connect(func(request protocol.Letter) (*protocol.Letter, error) {
		if request.Method != protocol.MethodFunc { // a fake written in Go answers the poll itself
			w.skipper.ResumeAll()
		}
		return post(request)
	})
}

// usualAllowances are the times that the generated checks allow after the last event; the first is that of noWriteLoop.
// They apply even without those checks, so that a finding that is saved with only one check has the same run.
var usualAllowances = []time.Duration{90 * time.Second, 2 * time.Minute, 3 * time.Minute}

// deadlines implements polling.RunTimes.
type deadlines struct{ world *SimulatedCluster }

// Healed returns the time at which the last fault ends.
func (d deadlines) Healed() time.Duration { return d.world.Engine.Healed() }

// NextDeadline returns the first time after now at which the user acts, a check looks at the state, or the run ends.
func (d deadlines) NextDeadline(now time.Duration) time.Duration {
	w := d.world
	next := w.ending.at
	consider := func(at time.Duration) {
		if at > now {
			next = min(next, at)
		}
	}
	for _, at := range w.timeline.planned {
		consider(at)
	}
	for _, allowed := range usualAllowances {
		consider(d.after(allowed))
	}
	for _, c := range w.Scenario.Expect {
		if lasts := c.Demand.Traits().Lasts; lasts > 0 {
			consider(d.after(lasts))
		}
	}
	return next
}

// CountsWrites returns the time from which a check counts the writes per minute, if one does.
func (d deadlines) CountsWrites() (time.Duration, bool) {
	allowed, e := usualAllowances[0], &d.world.ending
	for _, c := range d.world.Scenario.Expect {
		if loops, ok := c.Demand.(*check.LoopsEnd); ok {
			allowed = loops.Within
		}
	}
	isReference := len(d.world.Scenario.Expect) == 0
	return d.after(allowed), !isReference && !e.waited && e.result == nil
}

// after returns the deadline of a check that allows the given time after the last timeline event.
func (d deadlines) after(allowed time.Duration) time.Duration {
	w := d.world
	if w.bound == 0 {
		return w.timeline.last + allowed
	}
	return max(w.timeline.last+allowed, w.healed()+w.bound)
}
