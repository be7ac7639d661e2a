package classify

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// This file has the rules that show a suspected controller not to be at rest.

// TestDoubleOf returns the line of the tests' own code that has caused an undecided failure, with what that code has done.
func TestDoubleOf(a *analysis.FailureAnalysis, v analysis.ControlVerdict) (_ runquery.Interference, ok bool) {
	found := v.Double
	if found.Place.File == "" {
		found, _ = runquery.InterferenceIn(a.Result, a.Failing)
	}
	return found, found.Place.File != "" && v.Class == races.Undecided
}

// doubtInterference needs a failure or a panic of the tests' own code within a reconcile.
func doubtInterference(d defence) (_ analysis.ControlVerdict, holds bool) {
	found, holds := runquery.InterferenceIn(d.Result, d.Failing)
	return analysis.Undecided(found.Text), holds
}

// doubtUnknownQueues holds for a binary that does not record its work queues.
func doubtUnknownQueues(d defence) (_ analysis.ControlVerdict, holds bool) {
	missing := d.Result.Missing.Among(capability.QueueTracing)
	if missing == nil {
		return analysis.ControlVerdict{}, false
	}
	return analysis.Undecided("no run shows whether a retry is still due: " + missing.Problem()), true
}

// doubtHaste needs a test that passes after the longest pause that its deadline allows.
func doubtHaste(d defence) (_ analysis.ControlVerdict, holds bool) {
	wait := d.wait()
	patient := d.TestIn(d.Run(d.Paused(d.Schedule, wait)))
	if !d.GetsFurther(patient) {
		return analysis.ControlVerdict{}, false
	}
	return d.excusedAfterError(d.BlameHaste(patient, analysis.CuredBy(wait), wait)), true
}

// doubtUnfinishedRun holds if the end of the search, or the tests' own code, has cut the run with the pause short.
func doubtUnfinishedRun(d defence) (_ analysis.ControlVerdict, holds bool) {
	if d.stuck().Failure == nil {
		return analysis.Undecided(), true
	}
	found, holds := runquery.InterferenceIn(d.Run(d.patient()), d.stuck())
	return analysis.Undecided(found.Text), holds
}

// doubtStoppedController needs a queue whose workers have returned while it had keys.
func doubtStoppedController(d defence) (_ analysis.ControlVerdict, holds bool) {
	queue, holds := runquery.StoppedEarly(d.stuck())
	return analysis.Undecided(runquery.ControllerNamed(queue) + " stops before it has reconciled all its keys, so no control run shows that the state stays wrong"), holds
}

// doubtPolling needs a runquery.PollingKey.
func doubtPolling(d defence) (_ analysis.ControlVerdict, holds bool) {
	key, holds := runquery.PollingKey(d.stuck(), d.TestIn(d.Reference()))
	const mayWait = "that controller keeps polling, so it may be waiting for something that envtest lacks"
	return analysis.Undecided("the state is wrong while "+key.Describe(d.stuck().End), mayWait), holds
}

// doubtHeldWorker needs a pending key whose worker has spent the test's pause at a channel in a test file, as under a wrapper
// that reports each reconcile to the test. The controller has then had no time for its retry, however long the test has waited.
func doubtHeldWorker(d defence) (_ analysis.ControlVerdict, holds bool) {
	middle := middleOfPause(d.stuck())
	if middle == 0 {
		return analysis.ControlVerdict{}, false
	}
	for _, key := range runquery.PendingKeys(d.stuck()) {
		last := key.LastOperationBefore(d.stuck(), middle)
		if last == nil {
			continue
		}
		if place, isHeld := runquery.HoldingPlace(d.TestIn(d.Surveyed(d.patient())), last, middle); isHeld {
			text := fmt.Sprintf("when the test fails, %s, because the tests' own code has held its worker at %s", key.Describe(d.stuck().End), place)
			v := analysis.Undecided(text)
			v.Double = runquery.Interference{Text: text, Place: place}
			return d.excusedAfterError(v), true
		}
	}
	return analysis.ControlVerdict{}, false
}

// doubtPendingKeys needs a key that is queued, waiting or running at the failure, and that may yet repair the state.
func doubtPendingKeys(d defence) (_ analysis.ControlVerdict, holds bool) {
	s, stuck := d.patient(), d.stuck()
	keys := runquery.PendingKeys(stuck)
	if len(keys) == 0 {
		return analysis.ControlVerdict{}, false
	}
	if !d.mayPause() {
		return doubtWaitingKeys(d, s, stuck)
	}
	longer := d.Paused(d.Schedule, longestPause)
	outlasting := d.TestIn(d.Run(longer))
	switch {
	case d.GetsFurther(outlasting):
		return recoversLate("when the test fails, "+keys[0].Describe(stuck.End), fmt.Sprintf("the test passes if it waits %v", longestPause)), true
	case d.FailsAgain(outlasting) && runquery.WaitsInFull(outlasting, d.Failing):
		return doubtWaitingKeys(d, longer, outlasting)
	}
	return doubtWaitingKeys(d, s, stuck)
}

// longestPause outlasts the usual intervals of controllers that poll, and stays below the timeout of a test.
const longestPause = 2 * time.Minute

// doubtWaitingKeys judges the keys that no pause can outlast, by enqueuing them early. stuck is the test in the run of s.
func doubtWaitingKeys(d defence, s races.Schedule, stuck *suite.TestRun) (_ analysis.ControlVerdict, holds bool) {
	keys := runquery.PendingKeys(stuck)
	if len(keys) == 0 {
		return analysis.ControlVerdict{}, false
	}
	pending := "the state is wrong while " + keys[0].Describe(stuck.End)
	if keys[0].State != wire.KeyWaiting {
		return analysis.Undecided(pending), true
	}
	hurried := d.Resynced(s, (runquery.QuietSince(stuck)+stuck.End)/2, wire.ResyncWaitingKeys)
	const cure = "the test passes if that reconcile comes early"
	if d.GetsFurther(hurried) && keys[0].Due-runquery.QuietSince(stuck) <= analysis.Patience {
		return d.excusedAfterError(d.BlameHaste(hurried, pending+", and "+cure, analysis.Patience)), true
	}
	if d.GetsFurther(hurried) {
		return recoversLate(pending, cure), true
	}
	// A routine reconcile that has come early without helping belongs to other work.
	isTested := d.FailsAgain(hurried) && hurried.Failure.ResyncedKeys > 0
	if isTested && runquery.HoldsForAll(slices.Concat(keys, runquery.PendingKeys(hurried)), runquery.UnfinishedKey.IsRoutine) {
		return analysis.ControlVerdict{}, false
	}
	return analysis.Undecided(pending), true
}

func recoversLate(pending, cure string) analysis.ControlVerdict {
	v := analysis.Undecided(pending, cure+", so the controller recovers, but perhaps too slowly")
	v.EndsRight = true
	return v
}
