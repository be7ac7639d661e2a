package clock

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestEitherReadingInATestFileBlamesTheTest(t *testing.T) {
	ofTest := racestest.ReadingAt("a_test.go", 1, 0)
	ofCode := racestest.ReadingAt("code.go", 1, 0)
	for name, c := range map[string]struct {
		before, after *wire.SyncVisit
		want          races.RaceClass
	}{
		"the test reads first":  {&ofTest.SyncVisit, &ofCode.SyncVisit, races.TestRace},
		"the test reads second": {&ofCode.SyncVisit, &ofTest.SyncVisit, races.TestRace},
		"no earlier reading":    {nil, &ofTest.SyncVisit, races.TestRace},
		"only the code reads":   {&ofCode.SyncVisit, &ofCode.SyncVisit, races.Undecided},
		"no later reading":      {&ofCode.SyncVisit, nil, races.Undecided},
	} {
		// The fault is no boundary, so its judgement needs no control run.
		test := &suite.TestRun{Clock: []wire.AppliedClockFault{{Before: c.before, After: c.after}}}
		a := new(analysis.FailureAnalysis)
		a.Result = &suite.SuiteResult{Tests: []*suite.TestRun{test}}
		racestest.ExpectEqual(t, name, judgeClock(a).Class, c.want)
	}
}
