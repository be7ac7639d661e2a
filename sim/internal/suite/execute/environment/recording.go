package environment

import "github.com/vmreplay/vmreplay/sim/internal/engine"

// A traceLength is how much of a trace stays.
type traceLength struct{ steps, notes int }

// StopRecording lets the cluster go on without faults, and leaves its operations and its trace as they are.
func (e *SimulatedEnvironment) StopRecording() {
	trace := e.engine.Trace()
	e.recorded = &traceLength{steps: len(trace.Steps), notes: len(trace.Notes)}
}

func (e *SimulatedEnvironment) isRecording() bool { return e.recorded == nil }

func (e *SimulatedEnvironment) inject(p engine.Point, request *engine.Request) engine.Fault {
	if !e.isRecording() {
		return engine.Fault{}
	}
	return e.tap.Inject(p, request)
}

func (e *SimulatedEnvironment) executed(step *engine.Step) {
	if e.isRecording() {
		e.tap.Executed(step)
	}
}

func (e *SimulatedEnvironment) committed(c engine.Change) {
	if e.isRecording() {
		e.tap.Committed(c)
	}
}

// trimTrace discards what the run does not keep of the last turn.
func (e *SimulatedEnvironment) trimTrace() {
	switch trace := e.engine.Trace(); {
	case !e.KeepsTrace():
		DiscardTrace(e.engine)
	case e.isRecording():
		e.tap.EndTurn()
	default:
		trace.Steps = trace.Steps[:e.recorded.steps]
		trace.Notes = trace.Notes[:e.recorded.notes]
	}
}
