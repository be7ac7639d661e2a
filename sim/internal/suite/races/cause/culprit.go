package cause

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// FindCulprit completes a new race. It has the class decided in full, and replaces the cause with the thing to change if the
// runs show one, such as a panic or a stale read. The ID stays, because saved files and baselines have it.
func FindCulprit(a *analysis.FailureAnalysis, r *races.Race) {
	switch {
	case r.Failure.DataRace != nil:
		r.Culprits = racingVariables(a.Suite(), r.Failure.DataRace)
	case r.Advice == races.RecoveredPanic:
		explainPanic(a, r)
	case len(r.Waits) > 0 || r.Advice != "" || kinds.Of(a.Schedule).NamesCause(): // these already name their lines
	case r.IsUnfinished:
		withdrawGuess(a.Schedule, r)
	default:
		v := classify.Decide(a, classify.Pinpointed)
		r.Class = v.Class
		r.DecidedBy = v.Rule
		explainCulprit(a, r, v)
		skipWrappers(a.Operations(), r)
	}
}

// explainCulprit names what the verdict has singled out, or else the first of a few things that the failing run shows.
func explainCulprit(a *analysis.FailureAnalysis, r *races.Race, v classify.Verdict) {
	double, isOfDouble := classify.TestDoubleOf(a, v.ControlVerdict)
	switch {
	case v.StaleRead != nil:
		explainStaleRead(a, r, v)
	case v.MapOrder != nil:
		r.Evidence = v.Evidence
		explainMapLoops(a, r, v.MapOrder.Loops)
	case v.Leftover != nil:
		r.Evidence = v.Evidence
		explainLeftover(a, r, v.Leftover)
	case v.EarlyRead != nil:
		r.Evidence = v.Evidence
		explainEarlyRead(a, r, v.EarlyRead)
	case isOfDouble:
		explainDouble(r, double)
	default:
		isExplained := explainLateAssignment(a, r) || explainPanic(a, r) || explainExit(a, r)
		if !isExplained && r.Culprits == nil {
			explainHandlerRead(a, r)
		}
	}
}

// explainDouble makes the line of a mock, or of other code of the tests, the cause.
func explainDouble(r *races.Race, double runquery.Interference) {
	r.Cause = double.Place
	r.Culprits = []string{"test double at " + double.Place.String()}
	if !slices.Contains(r.Evidence, double.Text) {
		r.Evidence = append(r.Evidence, double.Text)
	}
}

// withdrawGuess removes a cause that is merely the first of several faults, of which most may be needless.
func withdrawGuess(s races.Schedule, r *races.Race) {
	if r.Class == races.Undecided && len(s.Faults()) > 1 {
		r.Sides = []races.RaceSide{races.FailedAssertion(r)}
		r.Cause = cmp.Or(cmp.Or(r.Failure.Stack...), r.Failure.Place)
		r.Evidence = []string{"no control run has shown a cause before the search ended"}
	}
}
