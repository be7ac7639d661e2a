package classify

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// A defence holds the runs with which the rules of the depth Reviewed examine the blame of a controller.
type defence struct {
	*analysis.FailureAnalysis
	// blame is the verdict of the depth Suspected.
	blame analysis.ControlVerdict
}

// inDefence limits a rule to the failures for which a controller is suspected. If the suspicion is only undecided, the rule
// counts only if it blames the test.
func inDefence(doubt func(defence) (analysis.ControlVerdict, bool)) func(*analysis.FailureAnalysis) (Verdict, bool) {
	return func(a *analysis.FailureAnalysis) (Verdict, bool) {
		d := defence{a, Decide(a, Suspected).ControlVerdict}
		if !d.isNeeded() {
			return Verdict{}, false
		}
		v, holds := doubt(d)
		if holds && d.blame.Class != races.ControllerBug && v.Class != races.TestRace {
			v = d.blame
		}
		v.ForID = d.blame.Identified()
		return Verdict{ControlVerdict: v}, holds
	}
}

// isNeeded also selects an undecided failure whose longest control run was cut short while a key was pending.
func (d defence) isNeeded() bool {
	switch {
	case d.blame.Excuse != "" || !d.blame.IsOfState || d.Failing.Failure.IsCrash:
		return false
	case d.blame.Class == races.Undecided:
		return d.mayPause() && len(runquery.PendingKeys(d.Failing)) > 0 && d.wait() < analysis.Patience
	}
	return d.blame.Class == races.ControllerBug
}

// mayPause reports whether a control run may let the test wait.
func (d defence) mayPause() bool { return kinds.SurvivesPause(d.Schedule) }

// wait returns the longest of a few pauses that the test's own deadline allows, or 0.
func (d defence) wait() time.Duration {
	if !d.mayPause() {
		return 0
	}
	for _, wait := range []time.Duration{analysis.Patience, analysis.Patience / 3, analysis.Patience / 10, analysis.Patience / 30} {
		if runquery.WaitsInFull(d.TestIn(d.Run(d.Paused(d.Schedule, wait))), d.Failing) {
			return wait
		}
	}
	return 0
}

// patient returns the failing schedule with that pause, unless the pause changes the failure.
func (d defence) patient() races.Schedule {
	if paused := d.Paused(d.Schedule, d.wait()); d.FailsAgain(d.TestIn(d.Run(paused))) {
		return paused
	}
	return d.Schedule
}

// stuck returns the test in the run of patient.
func (d defence) stuck() *suite.TestRun { return d.TestIn(d.Run(d.patient())) }

// calm returns the schedule with the same pause and no fault.
func (d defence) calm() races.Schedule { return d.Paused(d.Plain(d.Schedule), d.wait()) }

// excusedAfterError takes a verdict by which no run shows a lasting state. Such a failure is no finding if it needs an error.
func (d defence) excusedAfterError(v analysis.ControlVerdict) analysis.ControlVerdict {
	if d.Schedule.HasErrors() {
		v.Excuse = analysis.NeedsError
	}
	return v
}
