package classify

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// doubtExpectation needs a test that also rejects the state to which the controllers converge without any fault. Only a lost
// wake-up that ends in yet another state then keeps its blame.
func doubtExpectation(d defence) (_ analysis.ControlVerdict, holds bool) {
	if !d.mayPause() {
		return analysis.ControlVerdict{}, false
	}
	plain := d.calm()
	stuck := d.ScenarioIn(d.Run(d.patient()))
	settled := d.ScenarioIn(d.Run(plain))
	// An Eventually may poll several assertions. A run that fails a later one has met the expectation under review.
	isRejectedToo := func(t *suite.TestRun) bool {
		return d.FailsAgain(t) && !runquery.PollsFurther(t.Failure, stuck.Failure)
	}
	if isRejectedToo(settled) && runquery.WaitsInFull(d.TestIn(d.Run(plain)), d.Failing) {
		if !runquery.EndAlike(stuck, settled) {
			return analysis.Undecided(analysis.ExpectsTransient, "the cluster ends in another state with the fault, but the test accepts neither"), !d.blame.LosesWakeUp
		}
		passing := d.TestIn(d.Reference())
		const isAlike = "the cluster ends in the same state with and without the fault"
		return d.excusedAfterError(d.BlameTest(runquery.FailedRead(d.Failing), passing, analysis.ExpectsTransient, isAlike)), true
	}
	if len(d.Failing.Failure.Queues) == 0 || !d.GetsFurther(d.TestIn(d.Run(plain))) {
		return analysis.ControlVerdict{}, false
	}
	if at := middleOfPause(settled); at > 0 {
		r := d.RunChanged(plain, analysis.Resyncing(at, wire.ResyncControllerRuntime))
		keepsBlame := d.blame.LosesWakeUp && !runquery.EndAlike(stuck, d.ScenarioIn(r))
		if isRejectedToo(d.TestIn(r)) && !keepsBlame {
			return analysis.Undecided("without any fault, one more reconcile fails the test too, so the test may expect a state that does not last"), true
		}
	}
	return analysis.ControlVerdict{}, false
}

// middleOfPause returns a time at which the test of a control run waits, or 0.
func middleOfPause(t *suite.TestRun) time.Duration {
	pause := runquery.Last(t.Operations, func(o *suite.Operation) bool { return o.ByTest() && runquery.HasFault(o) })
	if pause == nil {
		return 0
	}
	return pause.Raised + pause.Fault.Lasts()/2
}
