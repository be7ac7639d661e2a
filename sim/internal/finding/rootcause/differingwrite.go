package rootcause

import (
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// DifferingWrite returns the step of the write that Difference describes, or nil. If omitted is true, the
// step belongs to the reference run.
func (a *Analyzer) DifferingWrite(failing *simrun.Result) (step *engine.Step, omitted bool) {
	switch d, at, ok := a.compare(failing); {
	case !ok:
		return nil, false
	case d.Omitted:
		return &a.reference.steps[at.write], true
	default:
		return &failing.Trace.Steps[at.write], false
	}
}
