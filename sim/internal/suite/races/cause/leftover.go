package cause

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/classify"
)

// explainLeftover makes the line that creates or deletes a leftover the cause.
func explainLeftover(a *analysis.FailureAnalysis, r *races.Race, left *classify.Leftover) {
	condition := "behind"
	if left.IsTerminating {
		condition = "terminating"
	}
	blamed := left.Create
	action := "created"
	if d := left.Deletion; d != nil && d.ByTest() && len(d.Stack) > 0 {
		blamed = d
		action = "deleted"
	}
	r.Sides = slices.Concat(a.SidesOf(blamed), a.SidesOf(left.Meeting), []races.RaceSide{races.FailedAssertion(r)})
	r.Sides[0].Text = fmt.Sprintf("an earlier %s leaves %s %s %s; it is %s", left.Creator.Kind, left.Object.Kind, left.Object.Name, condition, action)
	r.Cause = blamed.Stack[0]
	if blamed == left.Create && blamed.ByTest() { // a helper that creates objects does not know when to delete them
		r.Cause = blamed.Stack[len(blamed.Stack)-1]
	}
	r.Culprits = []string{fmt.Sprintf("%s that %q leaves, from %s", left.Object.Kind, left.Creator.Name, r.Cause)}
	if left.Meeting.Object.Name != "" { // two tests with one name for their objects fail in either order
		r.Culprits = append(r.Culprits, "leftover "+left.Object.String())
	}
}
