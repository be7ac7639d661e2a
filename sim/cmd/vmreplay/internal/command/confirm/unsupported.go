package confirm

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// whyUnsupported returns which part of a scenario a run on real servers cannot repeat, or "".
func whyUnsupported(s *scenario.Scenario) string {
	const refusal = "line %d: confirm cannot %s: replay the scenario with vmreplay run"
	const outage = "take an external system away (systemOutage)"
	for _, e := range s.Timeline {
		switch do := e.Do.(type) {
		case *event.SystemOutage:
			return fmt.Sprintf(refusal, e.Pos.Line, outage)
		case *event.Restart:
			if do.Reconfigures() {
				return fmt.Sprintf(refusal, e.Pos.Line, "restart a process with other args or env")
			}
		}
	}
	for _, f := range s.Schedule {
		if _, is := f.Effect.(fault.CalleeOutage); is {
			return fmt.Sprintf(refusal, f.Pos.Line, outage)
		}
	}
	return ""
}
