package generate

import "github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"

// RunsPerChain is the ratio of all histories to chains.
const RunsPerChain = runsPerChain

// IsCostly reports whether the first pass changes the fields in groups.
func IsCostly(s *SampleSearch) bool { return s.surveyor.costly }

// HasHadFirstPass reports whether no task is left of the first pass over the fields and the contracts.
func HasHadFirstPass(s *SampleSearch) bool {
	return s.agenda.pending[action.Fields]+s.agenda.pending[action.Contracts] == 0
}
