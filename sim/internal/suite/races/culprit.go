package races

import "cmp"

// pinpoint replaces the cause of a race with the thing to change, if the runs show one: a stale read, a loop over a map, an object that
// an earlier test has left, an error that every retry returns, or a read that comes too early. The ID stays, because saved files
// and baselines have it.
func pinpoint(a *analysis, r *Race) {
	if r.Failure.DataRace != nil {
		r.Culprits = a.search.Suite.racingVariables(r.Failure.DataRace)
		return
	}
	if len(r.Waits) > 0 || r.Advice != "" { // a deadlock and advice already name their lines
		return
	}
	if a.schedule.HasClockFaults() {
		return
	}
	if r.IsUnfinished {
		withdrawGuess(a.schedule, r)
		return
	}
	for _, explain := range []func(*analysis, *Race) bool{explainStaleRead, explainMapLoop, explainLeftover, explainRetries, explainEarlyRead} {
		isExplained := explain(a, r)
		if isExplained {
			return
		}
	}
}

// withdrawGuess removes a cause that is merely the first of several faults, of which most may be needless.
func withdrawGuess(s Schedule, r *Race) {
	if r.Class == Undecided && len(s.Faults()) > 1 {
		r.Sides = []Contender{failedAssertion(r)}
		r.Cause = cmp.Or(cmp.Or(r.Failure.Stack...), r.Failure.Place)
		r.Evidence = []string{"none has shown a cause before the search ended"}
	}
}

func failedAssertion(r *Race) Contender {
	return Contender{Text: "the test fails", Stack: r.Failure.Stack}
}
