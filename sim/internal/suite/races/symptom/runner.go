package symptom

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// RunnerFor returns the runner for the schedules of a race. If that is a data race, advice, the finding of a probe or a
// failure outside the tests, it fails their last test.
func RunnerFor(s *suite.BuiltSuite, race *races.Race, run suite.CaseRunner) suite.CaseRunner {
	if race.IsOutsideTests {
		return SeekingOutsideFailure(run, s.Module)
	}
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
	hasID := func(found *wire.DataRace) bool { return races.IdentifyDataRace(s, found) == race.ID }
	// A fix that does not work may still have changed the lines that the ID digests.
	hasFunctions := func(found *wire.DataRace) bool { return functionsOf(found) == functionsOf(saved) }
	return SeekingDataRace(run, hasID, hasFunctions)
}

// withCleanUp returns a run that goes on after its last test, because the suite's clean-up may have a data race or a hot loop too.
func withCleanUp(c suite.Invocation) suite.Invocation {
	c.Plan = new(*c.Plan)
	c.Plan.Until = ""
	return c
}
