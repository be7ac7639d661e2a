package racefile

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// markSides numbers the rows of the race's sides. A side has no row if the test fails before it is even sent.
func (v *View) markSides() {
	for i, side := range v.race.Sides {
		if k := slices.IndexFunc(v.unfolded, func(r *Row) bool { return v.isSide(r, side) }); k >= 0 {
			v.unfolded[k].Side = i + 1
		}
	}
}

func (v *View) isSide(r *Row, side races.Contender) bool {
	if side.Point != "" {
		return r.Operation != nil && r.Test.Name == side.Test && r.Operation.Point.String() == side.Point
	}
	return r.Test == v.Test && r.isFailure() && len(side.Stack) > 0 && lines(side.Stack) == lines(r.Test.Failure.Stack)
}

// lines leaves out the functions of a stack, because inlining changes the names of closures.
func lines(stack []wire.StackLine) string {
	var all []string
	for _, f := range stack {
		all = append(all, f.String())
	}
	return strings.Join(all, " ")
}
