package races

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// The detector reports each data race once in a process, so the test that fails for it depends on which other tests run.
// A data race therefore belongs to a run. It fails a test only where it is being looked for.

// DetectsDataRaces reports whether the binary was built with the race detector.
func (s *BuiltSuite) DetectsDataRaces() bool { return slices.Contains(s.BuildFlags, "-race") }

// RunnerFor returns the runner for the schedules of a race. If that is a data race, advice or the finding of a probe, it
// fails their last test.
func (s *BuiltSuite) RunnerFor(race *Race, run CaseRunner) CaseRunner {
	if race.Advice != "" {
		return seekingAdvice(run, s, race)
	}
	if race.Schedule.Probe != nil {
		return seekingViolation(run, s, race)
	}
	saved := race.Failure.DataRace
	if saved == nil {
		return run
	}
	hasID := func(found *wire.DataRace) bool { return s.identifyDataRace(found) == race.ID }
	// A fix that does not work may still have changed the lines that the ID digests.
	hasFunctions := func(found *wire.DataRace) bool { return functionsOf(found) == functionsOf(saved) }
	return seekingDataRace(run, hasID, hasFunctions)
}

func functionsOf(race *wire.DataRace) [2]string {
	var both [2]string
	for i, access := range race.Accesses {
		both[i] = access.Line().File + " " + access.Line().Function
	}
	slices.Sort(both[:])
	return both
}

// seekingDataRace returns a runner in whose results the last test of the plan fails with a data race, wherever the run has
// had that race. The first of the criteria that any race meets decides.
func seekingDataRace(run CaseRunner, criteria ...func(*wire.DataRace) bool) CaseRunner {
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
				test = testFor(r, r.DataRaces[i])
			}
			if test != nil && test.State != wire.Skipped {
				failWith(test, r.DataRaces[i])
			}
			break
		}
		return r, nil
	}
}

// withCleanUp returns a run that goes on after its last test, because the suite's clean-up may have a data race or a hot loop too.
func withCleanUp(c suite.Invocation) suite.Invocation {
	c.Plan = new(*c.Plan)
	c.Plan.Until = ""
	return c
}

func failWith(test *suite.TestRun, found suite.DetectedRace) {
	test.State = wire.Failed
	test.Failure = found.Failure
	test.End = max(test.Start, found.At)
}

// testFor returns the test with which a schedule for a data race ends, or nil if no test has run. For a race in the suite's
// set-up or clean-up, that is the last test to begin before the report, or else the first.
func testFor(r *suite.SuiteResult, found suite.DetectedRace) (nearest *suite.TestRun) {
	for _, test := range testsThatRan(r) {
		switch {
		case test == found.Test:
			return test
		case nearest == nil || test.Start <= found.At:
			nearest = test
		}
	}
	return nearest
}
