package racefile

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// markSides numbers the rows of the race's sides. A side has no row if the test fails before it is even sent.
func (v *View) markSides() {
	for i, side := range v.race.Sides {
		if k := slices.IndexFunc(v.unfolded, func(r *Row) bool { return v.isSide(r, i+1, side) }); k >= 0 {
			v.unfolded[k].Side = i + 1
		}
	}
}

func (v *View) isSide(r *Row, number int, side races.RaceSide) bool {
	switch {
	case v.Test.Failure.DataRace != nil:
		return r.access == number
	case side.Point != "":
		return r.Test != nil && r.Test.Name == side.Test && r.Name().String() == side.Point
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
