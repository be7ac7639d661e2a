package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// ClassText is like RaceClass.Text, but speaks of a controller only if requests race. Goroutines may race in any code.
func (r *Race) ClassText() string {
	if r.Advice != "" {
		return "advice"
	}
	if r.Schedule.Probe != nil {
		return r.Class.Text()
	}
	if r.IsTimeout {
		return "timeout"
	}
	hasRequest := slices.ContainsFunc(r.Schedule.Faults(), func(f engine.Fault) bool { return !suite.IsStall(f) })
	if r.Class == ControllerBug && !hasRequest {
		return "bug of the code"
	}
	return r.Class.Text()
}
