package runquery

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ControllerPanic is a panic outside the test files. Its Stack is not empty.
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
		if f := t.Failure; f != nil && f.IsCrash && InCodeUnderTest(f.Stack) {
			all = append(all, ControllerPanic{RecoveredPanic: suite.RecoveredPanic{Value: f.Message, Stack: f.Stack, At: t.End}})
		}
	}
	return all
}

// EndsAbruptly reports whether the process of a run has died of a panic, a fatal error or a call of os.Exit.
func EndsAbruptly(r *suite.SuiteResult) bool {
	return r.Ending == suite.Crashed || r.Ending == suite.Exited
}

// FatalLine returns the line outside the test files at which a run has crashed or called os.Exit, as log.Fatal does.
func FatalLine(r *suite.SuiteResult, m suite.Module) (_ wire.StackLine, ok bool) {
	for _, p := range PanicsOf(r) {
		if !p.IsRecovered {
			return p.Stack[0], true
		}
	}
	if r.Ending != suite.Exited || len(r.Places) == 0 {
		return wire.StackLine{}, false
	}
	frame := callstack.Parse(m.Relative(r.Places[0]))
	line := wire.StackLine{File: frame.File, Line: frame.Line}
	return line, !line.InTestFile()
}
