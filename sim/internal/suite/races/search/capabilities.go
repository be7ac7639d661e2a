package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// accountForMissing gives no verdict to a finished search whose result depends on a missing capability. The races that the
// search has found remain. Any other missing capability becomes advice.
func (s *suiteSearch) accountForMissing() {
	for _, c := range s.missing {
		explanation := capability.MissingSet{c}.Explain()
		if effect := effectOfMissing(s, c); effect != "" && s.NoVerdict == "" {
			s.NoVerdict = effect + ", because " + explanation
		} else {
			s.Advice = append(s.Advice, races.ControllerAdvice{Kind: string(c), Text: explanation})
		}
	}
}

// effectOfMissing says what the search could not do without a capability, or returns "" if it has not needed that one.
func effectOfMissing(s *suiteSearch, c capability.Capability) string {
	if s.options.Goal != nil { // such a search fails no write, and any race with the reported failure answers it
		return ""
	}
	hasRaces := slices.ContainsFunc(s.Races, races.IsOfFailingTest)
	hasExcusedError := slices.ContainsFunc(s.Excused, func(f races.Failed) bool { return f.NeedsError })
	hasJudgedFailure := hasRaces || hasExcusedError
	switch {
	case c == capability.QueueTracing && s.Trials[races.OfRequests].Planned > 0:
		return "the search could not fail the controllers' writes"
	case c == capability.Resync && hasJudgedFailure:
		return "the search may have overlooked that a failure is a controller's bug"
	case c == capability.CacheReads && hasRaces:
		return "the classes and IDs of the findings are uncertain"
	}
	return ""
}
