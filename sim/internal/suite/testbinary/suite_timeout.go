package testbinary

import (
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// onSuiteTimeout gets the timeout of a whole Ginkgo suite, and returns the timeout that applies. 0 stands for none.
//
//go:linkname onSuiteTimeout github.com/onsi/ginkgo/v2/internal.vmreplayOnTimeout
var onSuiteTimeout func(own time.Duration) time.Duration

// extendSuiteTimeout implements wire.SearchSettings.LeastSuiteTimeout.
func extendSuiteTimeout(least time.Duration) {
	onSuiteTimeout = func(own time.Duration) time.Duration {
		if own <= 0 {
			return own
		}
		return max(own, least)
	}
}

// pauseBefore implements wire.StallPlan.Pause.
func pauseBefore(test string, s *wire.SearchSettings) {
	if pause := s.Stalls[test].Pause; pause > 0 {
		patched.AsSimulator(func() { time.Sleep(pause) })
	}
}
