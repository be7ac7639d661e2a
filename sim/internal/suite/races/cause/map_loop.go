package cause

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// explainMapLoops makes the loops whose order decides a failure its cause.
func explainMapLoops(a *analysis.FailureAnalysis, r *races.Race, loops []wire.MapLoop) {
	r.Sides = nil
	r.Culprits = nil
	for _, loop := range loops {
		line := loop.Line
		line.File = a.Suite().Module.Relative(line.File)
		text := "a loop visits a map in random order"
		if loop.Library != "" {
			text = loop.Library + " visits a map in random order, for the call"
		}
		r.Sides = append(r.Sides, races.RaceSide{Text: text, Stack: []wire.StackLine{line}})
	}
	r.Cause = r.Sides[0].Stack[0]
	r.Sides = append(r.Sides, races.FailedAssertion(r))
	if len(loops) == 1 { // otherwise, fixing one loop would not cure this failure
		r.Culprits = []string{"map loop at " + r.Cause.String()}
	}
}
