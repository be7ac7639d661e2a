package cause

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// explainPanic reports whether a controller panics only because of the faults. The line of the panic then becomes the cause.
func explainPanic(a *analysis.FailureAnalysis, r *races.Race) bool {
	all := a.Operations()
	faulted := runquery.First(all, runquery.HasFault)
	panics := runquery.PanicsOf(a.Result)
	if faulted == nil || len(panics) == 0 || r.Class == races.TestRace {
		return false
	}
	usual := runquery.PanicsOf(a.Reference())
	i := slices.IndexFunc(panics, func(p runquery.ControllerPanic) bool {
		isUsual := slices.ContainsFunc(usual, func(other runquery.ControllerPanic) bool { return other.Stack[0] == p.Stack[0] })
		isOfAdvice := r.Advice == "" || p.Stack[0].String() == r.Cause.String()
		return p.At >= faulted.Raised && !isUsual && isOfAdvice
	})
	if i < 0 {
		return false
	}
	p := panics[i]
	trigger := runquery.Last(all, func(o *suite.Operation) bool { return runquery.HasFault(o) && o.Raised <= p.At })
	r.Sides = append(a.SidesOf(trigger), races.RaceSide{Text: describePanic(p), Stack: p.Stack})
	r.Cause = p.Stack[0]
	r.Culprits = []string{"panic at " + r.Cause.String()}
	return true
}

// explainExit reports whether the code under test calls os.Exit. That line then stays the cause.
func explainExit(a *analysis.FailureAnalysis, r *races.Race) bool {
	line, isFatal := runquery.FatalLine(a.Result, a.Suite().Module)
	if !isFatal || a.Result.Ending != suite.Exited {
		return false
	}
	faulted := runquery.Last(a.Operations(), runquery.HasFault)
	r.Sides = append(a.SidesOf(faulted), races.RaceSide{Text: "a controller exits", Stack: []wire.StackLine{line}})
	r.Culprits = []string{"exit at " + line.String()}
	return true
}

func describePanic(p runquery.ControllerPanic) string {
	if p.IsRecovered {
		return fmt.Sprintf("a controller recovers from the panic `%s`", endOf(p.Value))
	}
	return fmt.Sprintf("a controller crashes with `%s`", endOf(p.Value))
}
