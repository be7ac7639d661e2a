package classify

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// blamePanic corrects the verdict of the control runs if the code under test has panicked or ended the process. Those runs ask
// whether the test is too hasty or too strict, but a test that avoids the panic does not repair that code.
func blamePanic(a *analysis.FailureAnalysis, v analysis.ControlVerdict) analysis.ControlVerdict {
	if !runquery.EndsAbruptly(a.Result) && len(a.Result.Panics) == 0 {
		return v
	}
	isExcused := v.Excuse != ""
	if isExcused && a.FailsAgain(a.TestIn(a.Run(a.Plain(a.Schedule)))) { // no fault is the cause
		return v
	}
	bug := analysis.ControlVerdict{Class: races.ControllerBug}
	if !isExcused {
		bug.ForID = v.Identified()
	}
	line, isFatal := runquery.FatalLine(a.Result, a.Suite().Module)
	crashesInLibrary := a.Failing.Failure.IsCrash && len(a.Failing.Failure.Stack) == 0
	switch {
	case isFatal:
		bug.FatalLine = line
		bug.Evidence = []string{"the process dies at " + line.String() + ", which is outside the test files"}
		return bug
	case crashesInLibrary && isExcused:
		return undecided("the process dies in a goroutine that runs only the code of a library")
	case v.Class == races.TestRace && !isExcused && hasProvokedPanic(a):
		bug.Evidence = []string{"the controller panics before the test fails, and does not panic without the faults"}
		return bug
	}
	return v
}

// hasProvokedPanic reports whether the failing run has a panic that the run without faults lacks.
func hasProvokedPanic(a *analysis.FailureAnalysis) bool {
	return slices.ContainsFunc(runquery.PanicsOf(a.Result), func(p runquery.ControllerPanic) bool {
		usual := runquery.PanicsOf(a.Run(a.Plain(a.Schedule)))
		isUsual := slices.ContainsFunc(usual, func(other runquery.ControllerPanic) bool { return other.Stack[0] == p.Stack[0] })
		return p.At <= a.Failing.End && !isUsual
	})
}
