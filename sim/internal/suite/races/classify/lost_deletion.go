package classify

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// LostDeletionOf returns the deletion that a controller has missed by starting late, or nil.
func LostDeletionOf(a *analysis.FailureAnalysis) *runquery.LostDeletion {
	return runquery.LostDeletionIn(a.Operations(), func() []*suite.Operation {
		if passing := a.ScenarioIn(a.Reference()); a.GetsFurther(passing) {
			return passing.Operations
		}
		return nil
	})
}

// judgeLostDeletion needs a runquery.LostDeletion, and a test that still fails well after the faults. Enqueuing every key again
// cannot show this bug, because the key of the deleted object has never been in the queue.
func judgeLostDeletion(a *analysis.FailureAnalysis) (_ analysis.ControlVerdict, holds bool) {
	v := verdictOfKind(a)
	if v.Class == races.TestRace || v.LosesWakeUp {
		return analysis.ControlVerdict{}, false
	}
	lost := LostDeletionOf(a)
	if lost == nil || a.Failing.End < lost.Deletion.At+a.Schedule.TotalDelay()+planning.UsualDelay {
		return analysis.ControlVerdict{}, false
	}
	bug := blameCode(a, fmt.Sprintf("%s never reconciles %s, unlike in a passing run, so enqueue what the start-up code has read",
		runquery.ControllerNamed(lost.Queue), runquery.ObjectOf(lost.Deletion)))
	bug.IsOfState = true
	bug.LosesWakeUp = true
	bug.NeedsEveryEvent = true
	return bug, true
}
