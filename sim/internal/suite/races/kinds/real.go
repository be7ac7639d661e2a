package kinds

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// A simulatedKind has faults that no run on real servers can impose.
type simulatedKind interface {
	// WhyOnlySimulated says so for a fault of the kind, with a way to see the failure under go test. It returns "" for any other fault.
	WhyOnlySimulated(engine.Fault) string
}

// WhyOnlySimulated says why real servers cannot repeat a schedule, or returns "" if no kind objects.
func WhyOnlySimulated(s races.Schedule) string {
	for _, row := range slices.Backward(All) {
		kind, isSimulated := row.FaultKind.(simulatedKind)
		if !isSimulated {
			continue
		}
		for _, f := range s.Faults() {
			if why := kind.WhyOnlySimulated(f); why != "" {
				return why
			}
		}
	}
	return ""
}
