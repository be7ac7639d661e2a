package cause

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/recorded"
)

// explainPanic reports whether a controller panics only because of the faults. The line of the panic then becomes the cause.
func explainPanic(a *analysis.FailureAnalysis, r *races.Race) bool {
	all := a.Operations()
	faulted := recorded.First(all, recorded.HasFault)
	panics := recorded.PanicsOf(a.Result)
	if faulted == nil || len(panics) == 0 || r.Class == races.TestRace {
		return false
	}
	usual := recorded.PanicsOf(a.Run(a.Plain(a.Schedule)))
	i := slices.IndexFunc(panics, func(p recorded.ControllerPanic) bool {
		isUsual := slices.ContainsFunc(usual, func(other recorded.ControllerPanic) bool { return other.Stack[0] == p.Stack[0] })
		isOfAdvice := r.Advice == "" || p.Stack[0].String() == r.Cause.String()
		return p.At >= faulted.Raised && !isUsual && isOfAdvice
	})
	if i < 0 {
		return false
	}
	p := panics[i]
	trigger := recorded.Last(all, func(o *suite.Operation) bool { return recorded.HasFault(o) && o.Raised <= p.At })
	r.Sides = append(a.SidesOf(trigger), races.RaceSide{Text: describePanic(p), Stack: p.Stack})
	r.Cause = p.Stack[0]
	r.Culprits = []string{"panic at " + r.Cause.String()}
	return true
}

// explainExit reports whether the code under test calls os.Exit. That line then stays the cause.
func explainExit(a *analysis.FailureAnalysis, r *races.Race) bool {
	line, isFatal := recorded.FatalLine(a.Result, a.Suite().Module)
	if !isFatal || a.Result.Ending != suite.Exited {
		return false
	}
	faulted := recorded.Last(a.Operations(), recorded.HasFault)
	r.Sides = append(a.SidesOf(faulted), races.RaceSide{Text: "a controller exits", Stack: []wire.StackLine{line}})
	r.Culprits = []string{"exit at " + line.String()}
	return true
}

func describePanic(p recorded.ControllerPanic) string {
	if p.IsRecovered {
		return fmt.Sprintf("a controller recovers from the panic `%s`", endOf(p.Value))
	}
	return fmt.Sprintf("a controller crashes with `%s`", endOf(p.Value))
}
