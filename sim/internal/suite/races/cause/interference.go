package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// explainInterference reports whether the tests' own code has ended a reconcile, as a strict mock does. The line at which that
// code has failed then becomes the cause.
func explainInterference(a *analysis.FailureAnalysis, r *races.Race) bool {
	found, ok := runquery.InterferenceIn(a.Result, a.Failing)
	if !ok || found.Place.File == "" || r.Class != races.Undecided {
		return false
	}
	r.Cause = found.Place
	r.Culprits = []string{"test double at " + found.Place.String()}
	if !slices.Contains(r.Evidence, found.Text) {
		r.Evidence = append(r.Evidence, found.Text)
	}
	return true
}
