package cause

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// FindCulprit replaces the cause of a race with the thing to change, if the runs show one: a stale read, a loop over a map, an object that
// an earlier test has left, an error that every retry returns, or a read that comes too early. The ID stays, because saved files
// and baselines have it.
func FindCulprit(a *analysis.FailureAnalysis, r *races.Race) {
	if r.Failure.DataRace != nil {
		r.Culprits = racingVariables(a.Suite(), r.Failure.DataRace)
		return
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
	for _, explain := range []func(*analysis.FailureAnalysis, *races.Race) bool{explainStaleRead, explainMapLoop, explainLeftover, explainRetries, explainEarlyRead} {
		isExplained := explain(a, r)
		if isExplained {
			return
		}
	}
}

// withdrawGuess removes a cause that is merely the first of several faults, of which most may be needless.
func withdrawGuess(s races.Schedule, r *races.Race) {
	if r.Class == races.Undecided && len(s.Faults()) > 1 {
		r.Sides = []races.RaceSide{races.FailedAssertion(r)}
		r.Cause = cmp.Or(cmp.Or(r.Failure.Stack...), r.Failure.Place)
		r.Evidence = []string{"none has shown a cause before the search ended"}
	}
}
