package analysis

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// failureAfter returns the analysis of a test that fails after a quiet time. The run without faults is known already.
func failureAfter(quiet time.Duration) *FailureAnalysis {
	failing := &suite.TestRun{End: quiet, Failure: &wire.FailedAssertion{}}
	a := New(nil, NewRunner(&suite.BuiltSuite{}, nil), NewKnowledge(nil), &SeenFailure{Test: failing})
	a.Failing = failing
	a.known[keyOf(a.Plain(a.Schedule))] = &suite.SuiteResult{}
	return a
}

func TestAPatientTestIsNotBlamedForASlowRecovery(t *testing.T) {
	shortPause := failureAfter(0).ShortPause()
	for name, c := range map[string]struct {
		// waited is how long the test has waited by itself, and cure the further wait with which the test passes.
		waited, cure time.Duration
		want         races.RaceClass
	}{
		"the test looks at once":              {0, Patience, races.TestRace},
		"the test waits only a second":        {time.Second, Patience, races.TestRace},
		"the test waits longer":               {2 * time.Second, Patience, races.Undecided},
		"the test gives up a little too soon": {2 * time.Second, shortPause, races.TestRace},
	} {
		v := failureAfter(c.waited).BlameHaste(&suite.TestRun{}, CuredBy(c.cure), c.cure)
		if v.Class != c.want {
			t.Errorf("%s: expected the class %q, found %q with %q", name, c.want, v.Class, v.Evidence)
		}
	}
}
