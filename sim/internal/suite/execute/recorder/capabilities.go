package recorder

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// makeUpForMissing replaces what a binary cannot report with the assumption under which no sound test fails.
func makeUpForMissing(result *suite.SuiteResult) {
	var specs []string
	for _, test := range result.Tests {
		test.Waits.AreUnknown = result.Missing.Contains(capability.WaitLimits)
		if test.Kind == wire.Spec && test.State != wire.Skipped {
			specs = append(specs, test.Name)
		}
	}
	// Any specs may belong to an Ordered container, and no run can change their order.
	if result.Missing.Contains(capability.SpecOrder) && len(specs) > 0 {
		result.Order = [][]string{specs}
	}
}
