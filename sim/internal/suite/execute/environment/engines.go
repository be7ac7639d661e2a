package environment

import (
	"math"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// NewEngine returns an engine without limits, because only the suite decides when it has failed.
func NewEngine(c engine.Config) *engine.Engine {
	c.End, c.Latency = math.MaxInt64, envtestLatency
	c.Limits = engine.Limits{Steps: math.MaxInt32, PerKey: math.MaxInt32, Notes: math.MaxInt, Bytes: math.MaxInt}
	return engine.New(c)
}

// DiscardTrace discards all of a trace but its hash, so that memory does not grow with the suite.
func DiscardTrace(e *engine.Engine) {
	trace := e.Trace()
	trace.Steps, trace.Notes, trace.Given = trace.Steps[:0], trace.Notes[:0], nil
}
