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
		for _, r := range slices.Backward(v.unfolded) { // an overtaker may have the stack of the stall before it
			if r.Side == 0 && v.isSide(r, i+1, side) {
				r.Side = i + 1
				break
			}
		}
	}
}

func (v *View) isSide(r *Row, number int, side races.Contender) bool {
	switch {
	case v.Test.Failure.DataRace != nil:
		return r.access == number
	case side.Point != "":
		return r.Test != nil && r.Test.Name == side.Test && r.Name().String() == side.Point
	case r.place != nil:
		return lines(side.Stack) == lines(r.place.Stack)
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
