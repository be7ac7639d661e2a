package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// denyDoubtedPasses leaves a search without a verdict if its reference run has passed without a server of this machine that the
// suite has tried to reach, or only because of the simulated clock. The search would never run the code that go test runs.
func denyDoubtedPasses(s *suiteSearch, r *suite.SuiteResult) {
	for _, test := range r.PassesForLack() {
		denyVerdict(s, "%q passes after %s: %s", test.Name, r.LackOf(test), r.RemedyFor(test, s.Suite.NoCluster))
	}
	if r.HidesListenerOutsideTests() {
		var outside wire.Test
		denyVerdict(s, "the test binary goes on after %s: %s", r.LackOf(outside), r.RemedyFor(outside, s.Suite.NoCluster))
	}
}
