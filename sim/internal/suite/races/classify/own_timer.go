package classify

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// judgeOwnTimer needs a test that passes after a long wait, and a key that is pending at the failure and does its work during that
// wait. The key must be in a reconcile, or wait for a requeue that its controller has chosen: a retry follows an error, which may be
// the controller's mistake.
func judgeOwnTimer(a *analysis.FailureAnalysis) (_ analysis.ControlVerdict, holds bool) {
	suspected := Decide(a, Suspected).ControlVerdict
	recoversLate := suspected.Class == races.Undecided && suspected.EndsRight && suspected.Excuse == ""
	if !recoversLate || a.Schedule.HasErrors() || !kinds.SurvivesPause(a.Schedule) {
		return analysis.ControlVerdict{}, false
	}
	for _, key := range runquery.PendingKeys(a.Failing) {
		if key.IsRetry || key.State == wire.KeyQueued {
			continue
		}
		patient := a.TestIn(a.Run(a.Paused(a.Schedule, analysis.Patience)))
		isDuringWait := func(o *suite.Operation) bool {
			return o.Worker == key.Worker() && o.At <= runquery.QuietSince(a.Failing)+analysis.Patience
		}
		if a.GetsFurther(patient) && slices.ContainsFunc(runquery.EditsSince(patient.Operations, a.Failing.End), isDuringWait) {
			cure := fmt.Sprintf("that reconcile makes the state right within %v, so raise the test's limit, or shorten the controller's interval in tests", analysis.Patience)
			v := a.BlameTest(runquery.FailedRead(a.Failing), patient, "when the test gives up, "+key.Describe(a.Failing.End), cure)
			v.ForID = suspected.Identified()
			return v, true
		}
	}
	return analysis.ControlVerdict{}, false
}
