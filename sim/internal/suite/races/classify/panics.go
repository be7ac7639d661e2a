package classify

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// blameCode returns a bug of the code under test, which keeps the ID that the control runs give.
func blameCode(a *analysis.FailureAnalysis, evidence string) analysis.ControlVerdict {
	bug := analysis.ControlVerdict{Class: races.ControllerBug, Evidence: []string{evidence}}
	if v := verdictOfKind(a); v.Excuse == "" {
		bug.ForID = v.Identified()
	}
	return bug
}

// isExcusedAnyway reports whether the control runs excuse a failure that no fault causes.
func isExcusedAnyway(a *analysis.FailureAnalysis) bool {
	return verdictOfKind(a).Excuse != "" && a.FailsAgain(a.TestIn(a.Reference()))
}

// judgeDeath needs a panic or a call of os.Exit outside the test files that ends the process.
func judgeDeath(a *analysis.FailureAnalysis) (_ analysis.ControlVerdict, holds bool) {
	line, isFatal := runquery.FatalLine(a.Result, a.Suite().Module)
	if !isFatal || isExcusedAnyway(a) {
		return analysis.ControlVerdict{}, false
	}
	bug := blameCode(a, "the process dies at "+line.String()+", which is outside the test files")
	bug.FatalLine = line
	return bug, true
}

// judgeCrashOfLibrary needs a crash without any line of the user's, which the control runs would excuse.
func judgeCrashOfLibrary(a *analysis.FailureAnalysis) (_ analysis.ControlVerdict, holds bool) {
	crashesInLibrary := runquery.EndsAbruptly(a.Result) && a.Failing.Failure.IsCrash && len(a.Failing.Failure.Stack) == 0
	holds = crashesInLibrary && verdictOfKind(a).Excuse != "" && !isExcusedAnyway(a)
	return analysis.Undecided("the process dies in a goroutine that runs only the code of a library"), holds
}

// judgePanic needs a controller that panics only with the faults, before a failure that the control runs would blame on the test.
func judgePanic(a *analysis.FailureAnalysis) (_ analysis.ControlVerdict, holds bool) {
	if v := verdictOfKind(a); v.Class != races.TestRace || v.Excuse != "" || !hasProvokedPanic(a) {
		return analysis.ControlVerdict{}, false
	}
	return blameCode(a, "the controller panics before the test fails, and does not panic without the faults"), true
}

// hasProvokedPanic reports whether the failing run has a panic that the run without faults lacks.
func hasProvokedPanic(a *analysis.FailureAnalysis) bool {
	return slices.ContainsFunc(runquery.PanicsOf(a.Result), func(p runquery.ControllerPanic) bool {
		usual := runquery.PanicsOf(a.Reference())
		isUsual := slices.ContainsFunc(usual, func(other runquery.ControllerPanic) bool { return other.Stack[0] == p.Stack[0] })
		return p.At <= a.Failing.End && !isUsual
	})
}
