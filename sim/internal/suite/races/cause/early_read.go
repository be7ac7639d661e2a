package cause

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
)

// explainEarlyRead makes the test's line that leads to an early read the cause.
func explainEarlyRead(a *analysis.FailureAnalysis, r *races.Race, early *classify.EarlyRead) {
	r.Cause = lineOfTest(early.Read)
	r.Culprits = []string{fmt.Sprintf("early read of %s at %s for %s", early.Read.Object.Kind, r.Cause, races.SiteOf(r.Test, &r.Failure))}
	r.Sides = a.SidesOf(early.Read, early.Missed)
	if early.Missed == nil {
		r.Sides = append(r.Sides, races.FailedAssertion(r))
	}
}
