package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file keeps a long sleep from passing for a fix. The delays of similar schedules stay small beside the test's time limits,
// so a sleep can outlast them all. A sleep ends at the same time however late the other operation is, which a correct wait does
// not. So the replay holds that operation until just after the sleeper goes on, and thereby restores the saved order.

// maxWakeUps bounds the sleeps that one fault is made to outlast.
const maxWakeUps = 4

// A wakeUp is a time at which the test or a controller goes on after a pause.
type wakeUp struct {
	at time.Duration
	// isIn reports whether another run of the test has the same wake-up, at most some time later.
	isIn func(other *suite.TestRun, slack time.Duration) bool
}

// A heldSchedule is the saved schedule with one delay that ends a margin after a wake-up.
type heldSchedule struct {
	races.Schedule
	wakeUp
	margin time.Duration
}

// judgeSleeps completes a replay whose similar schedules have passed. result is the run of the saved schedule.
func (s *replayer) judgeSleeps(t *loop.T, r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	test := result.Test(saved.Last().Name)
	held := &heldSchedules{left: outlastingSleeps(saved, test), shortestLimit: test.Waits.ShortestLimit}
	held.similar = suiteSchedules{task: t, runner: s.runner, replayed: &r}
	other := r.Other
	attempts := similar.Try(nil, held)
	r.Other = other // so long a delay may break a correct test in other ways
	r.Outcome = attempts.Status()
	attempts.Unapplied = r.Unapplied
	attempts.Tried += r.Tried
	attempts.LongestDelay = max(attempts.LongestDelay, r.LongestDelay)
	r.Attempts = attempts
	return r
}

// outlastingSleeps returns a schedule for each delay of the last test and each of the next few wake-ups after that delay.
func outlastingSleeps(saved races.Schedule, test *suite.TestRun) (all []heldSchedule) {
	shortestPause, _, _ := planning.RoomForDelays(test.Waits)
	margin := planning.LimitsOf(test.Waits).Long
	wakeUps := wakeUpsOf(test, shortestPause)
	for k, f := range saved.Last().Faults {
		began, isApplied := beginningOf(f.Point, test)
		if !isApplied || !races.IsDelay(f) {
			continue
		}
		later := slices.DeleteFunc(slices.Clone(wakeUps), func(w wakeUp) bool { return w.at <= began+max(f.Lasts(), shortestPause) })
		for _, w := range later[:min(len(later), maxWakeUps)] {
			faults := slices.Clone(saved.Last().Faults)
			faults[k] = races.Lasting(f, (w.at - began + margin).Round(time.Millisecond))
			all = append(all, heldSchedule{Schedule: saved.WithFaults(len(saved.Entries)-1, faults), wakeUp: w, margin: margin})
		}
	}
	return all
}

// beginningOf returns when the operation or the goroutine of a point has begun to be late.
func beginningOf(point string, test *suite.TestRun) (_ time.Duration, isApplied bool) {
	for _, o := range test.Operations {
		if o.Fault.Point == point {
			return o.Raised, true
		}
	}
	for _, stall := range test.Stalls {
		if stall.Point().String() == point {
			return stall.At, true
		}
	}
	return 0, false
}

// wakeUpsOf returns, in the order of time, each operation of the test or of a reconcile that follows a pause of its sender. Only
// a run with stalls reports its timers, so only there does the end of a sleep count without any operation.
func wakeUpsOf(test *suite.TestRun, shortestPause time.Duration) (all []wakeUp) {
	lastActive := map[string]time.Duration{} // by worker, and for the test by its actor
	for _, o := range test.Operations {
		if o.IsEvent() {
			continue
		}
		sender := cmp.Or(o.Worker, o.Actor)
		if o.Raised-max(lastActive[sender], test.Start) > shortestPause {
			all = append(all, wakeUpByOperation(o))
		}
		lastActive[sender] = max(lastActive[sender], o.Raised, o.At)
	}
	if test.End-max(lastActive[wire.ActorTest], test.Start) > shortestPause { // the test may have looked at a fake last
		all = append(all, wakeUp{at: test.End, isIn: func(other *suite.TestRun, _ time.Duration) bool { return failsAt(other, test.End) }})
	}
	if test.Sync != nil {
		for _, timer := range test.Sync.Timers {
			if !timer.Repeats && timer.FiredAt > 0 && timer.Length >= shortestPause {
				all = append(all, wakeUpByTimer(timer))
			}
		}
	}
	slices.SortStableFunc(all, func(a, b wakeUp) int { return cmp.Compare(a.at, b.at) })
	return slices.CompactFunc(all, func(a, b wakeUp) bool { return (b.at - a.at).Abs() < time.Millisecond })
}

func wakeUpByOperation(o *suite.Operation) wakeUp {
	return wakeUp{at: o.Raised, isIn: func(other *suite.TestRun, slack time.Duration) bool {
		isSame := func(same *suite.Operation) bool {
			return same.Point.Name() == o.Point.Name() && slices.Equal(same.Stack, o.Stack) && (same.Raised-o.Raised).Abs() < slack
		}
		failsJustBefore := o.ByTest() && failsAt(other, o.Raised)
		return failsJustBefore || slices.ContainsFunc(other.Operations, isSame)
	}}
}

// failsAt allows for the latencies of a few requests, which differ between two runs.
func failsAt(test *suite.TestRun, at time.Duration) bool {
	return test.Failure != nil && (test.End-at).Abs() < planning.ShortDelay/2
}

func wakeUpByTimer(timer wire.TimerUse) wakeUp {
	return wakeUp{at: timer.FiredAt, isIn: func(other *suite.TestRun, slack time.Duration) bool {
		return other.Sync != nil && slices.ContainsFunc(other.Sync.Timers, func(same wire.TimerUse) bool {
			return same.Place == timer.Place && (same.FiredAt-timer.FiredAt).Abs() < slack
		})
	}}
}

// heldSchedules implements similar.SimilarSchedules.
type heldSchedules struct {
	similar suiteSchedules
	left    []heldSchedule
	// shortestLimit is that of the polls of the test in a run that passes.
	shortestLimit time.Duration
}

// Next returns one schedule at a time, because the first wake-up is the likeliest.
func (h *heldSchedules) Next() []heldSchedule {
	next := h.left[:min(len(h.left), 1)]
	h.left = h.left[len(next):]
	return next
}

// Run implements similar.SimilarSchedules.
func (h *heldSchedules) Run(all []heldSchedule) []*suite.SuiteResult {
	return h.similar.Run([]races.Schedule{all[0].Schedule})
}

// LongestDelay implements similar.SimilarSchedules.
func (h *heldSchedules) LongestDelay(s heldSchedule) time.Duration { return s.LongestDelay() }

// Judge ignores a run in which the sleeper has not gone on in time. The test has then waited for the late operation, as it
// should, and may have run out of time.
func (h *heldSchedules) Judge(s heldSchedule, result *suite.SuiteResult) similar.Sighting {
	if result != nil && result.HasVerdict() {
		if test := result.Test(s.Last().Name); test == nil || !s.isIn(test, s.margin) {
			return similar.Irrelevant
		}
	}
	replayed := h.similar.replayed
	known := len(replayed.unexcused)
	sighting := h.similar.Judge(s.Schedule, result)
	// A search keeps its delays below the limits of a test's polls, so it would never report a poll that this delay outlasts.
	outlastsPoll := func(other *races.Race) bool {
		return runquery.ExhaustedWait(result.Test(other.Test.Name), h.shortestLimit) > 0 && !replayed.Race.MayHaveClass(other.Class)
	}
	added := slices.DeleteFunc(replayed.unexcused[known:], outlastsPoll)
	replayed.unexcused = replayed.unexcused[:known+len(added)]
	return sighting
}
