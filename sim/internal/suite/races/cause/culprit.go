package cause

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// FindCulprit replaces the cause of a race with the thing to change, if the runs show one, such as a panic, a stale read or
// an error that every retry returns. The ID stays, because saved files and baselines have it.
func FindCulprit(a *analysis.FailureAnalysis, r *races.Race) {
	if r.Failure.DataRace != nil {
		r.Culprits = racingVariables(a.Suite(), r.Failure.DataRace)
		return
	}
	if r.Advice == races.RecoveredPanic {
		explainPanic(a, r)
	}
	if len(r.Waits) > 0 || r.Advice != "" { // a deadlock and advice already name their lines
		return
	}
	if kinds.Of(a.Schedule).NamesCause() {
		return
	}
	if r.IsUnfinished {
		withdrawGuess(a.Schedule, r)
		return
	}
	for _, explain := range explanations {
		isExplained := explain(a, r)
		if isExplained {
			break
		}
	}
	skipWrappers(a.Operations(), r)
}

// explanations are tried in this order. Each reports whether it has found the culprit.
var explanations = []func(*analysis.FailureAnalysis, *races.Race) bool{
	explainLateAssignment,
	explainInterference, explainPanic, explainExit, explainStaleRead, explainMapLoop, explainLeftover, explainRetries, explainEarlyRead, explainHandlerRead,
}

// withdrawGuess removes a cause that is merely the first of several faults, of which most may be needless.
func withdrawGuess(s races.Schedule, r *races.Race) {
	if r.Class == races.Undecided && len(s.Faults()) > 1 {
		r.Sides = []races.RaceSide{races.FailedAssertion(r)}
		r.Cause = cmp.Or(cmp.Or(r.Failure.Stack...), r.Failure.Place)
		r.Evidence = []string{"no control run has shown a cause before the search ended"}
	}
}
