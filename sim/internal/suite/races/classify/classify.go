package classify

import (
	"net/http"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// Judge says whose race a shrunk failure is.
func Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	deadlock, isDeadlock := judgeDeadlock(a)
	if isDeadlock {
		return deadlock
	}
	return blamePanic(a, kinds.Of(a.Schedule).Judge(a))
}

// VerdictSoFar judges a failure whose analysis was cut short. A conflict on the test's own write needs no control run.
func VerdictSoFar(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	passing := a.TestIn(a.Run(a.Plain(a.Schedule))) // empty, unless the run was made in time
	w := runquery.UnexpectedRejection(a.Failing, passing)
	if w == nil || w.Status != http.StatusConflict || a.Schedule.HasErrors() {
		return analysis.ControlVerdict{Class: races.Undecided}
	}
	return a.BlameTest(w, passing, analysis.RejectsOwnWrite)
}
