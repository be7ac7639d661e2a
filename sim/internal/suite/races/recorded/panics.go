package recorded

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A ControllerPanic is a panic outside the test files and the goroutines of tests. Its Stack is not empty.
type ControllerPanic struct {
	suite.RecoveredPanic
	// IsRecovered is false if the panic has ended the run.
	IsRecovered bool
}

// PanicsOf returns the first panic at each line.
func PanicsOf(r *suite.SuiteResult) (all []ControllerPanic) {
	for _, p := range r.Panics {
		if InCodeUnderTest(p.Stack) {
			all = append(all, ControllerPanic{RecoveredPanic: p, IsRecovered: true})
		}
	}
	for _, t := range r.EndedBy {
		f := t.Failure
		if f == nil || !f.IsCrash || !InCodeUnderTest(f.Stack) {
			continue
		}
		isCalledByTest := f.Reconcile == nil && f.Stack[len(f.Stack)-1].InTestFile()
		if !isCalledByTest {
			all = append(all, ControllerPanic{RecoveredPanic: suite.RecoveredPanic{Value: f.Message, Stack: f.Stack, At: t.End}})
		}
	}
	return all
}
