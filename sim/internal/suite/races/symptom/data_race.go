package symptom

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func functionsOf(race *wire.DataRace) [2]string {
	var both [2]string
	for i, access := range race.Accesses {
		both[i] = access.Line().File + " " + access.Line().Function
	}
	slices.Sort(both[:])
	return both
}

// SeekingDataRace returns a runner in whose results the last test of the plan fails with a data race, wherever the run has
// had that race. The first of the criteria that any race meets decides.
func SeekingDataRace(run suite.CaseRunner, criteria ...func(*wire.DataRace) bool) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		last := c.Plan.Until
		r, err := run(ctx, withCleanUp(c))
		if err != nil {
			return nil, err
		}
		for _, isWanted := range criteria {
			i := slices.IndexFunc(r.DataRaces, func(found suite.DetectedRace) bool { return isWanted(found.Failure.DataRace) })
			if i < 0 {
				continue
			}
			test := r.Test(last)
			if last == "" {
				test = TestFor(r, r.DataRaces[i])
			}
			if test != nil && test.State != wire.Skipped {
				FailWith(test, r.DataRaces[i])
			}
			break
		}
		return r, nil
	}
}

// FailWith makes a data race the failure of a test.
func FailWith(test *suite.TestRun, found suite.DetectedRace) {
	test.State = wire.Failed
	test.Failure = found.Failure
	test.End = max(test.Start, found.At)
}

// TestFor returns the test with which a schedule for a data race ends, or nil if no test has run. For a race in the suite's
// set-up or clean-up, that is the last test to begin before the report, or else the first.
func TestFor(r *suite.SuiteResult, found suite.DetectedRace) (nearest *suite.TestRun) {
	for _, test := range runquery.TestsThatRan(r) {
		switch {
		case test == found.Test:
			return test
		case nearest == nil || test.Start <= found.At:
			nearest = test
		}
	}
	return nearest
}
