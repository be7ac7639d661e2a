package search

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
)

// charge adds the real time of a run to the kind of trial that has asked for it.
func (s *suiteSearch) charge(kind races.KindName, r *suite.SuiteResult) {
	yield := s.Yields[kind]
	yield.Runs++
	yield.Took += r.Took
	s.Yields[kind] = yield
}

// countYields credits each finding to the kind of its smallest schedule, and adds the runs that belong to no kind.
func (s *suiteSearch) countYields() {
	maps.Copy(s.Yields, s.runner.Spent())
	for _, race := range s.Races {
		kind := kinds.Of(race.Schedule).Name()
		if race.Schedule.Probe != nil {
			kind = races.OfProbes
		}
		yield := s.Yields[kind]
		yield.Findings++
		s.Yields[kind] = yield
	}
}
