package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// MissingForSearch returns the missing capabilities of a run's binary without which no search begins. Without the time limits,
// for example, a delay could outlast an Eventually, and a sound spec would fail.
func MissingForSearch(r *suite.SuiteResult) capability.MissingSet {
	return r.Missing.Among(capability.Specs, capability.SpecFailures, capability.WaitLimits)
}

// MissingForReplay returns the missing capabilities of a run's binary without which the run does not test the schedule.
func (s Schedule) MissingForReplay(r *suite.SuiteResult) capability.MissingSet {
	needed := []capability.Capability{capability.Specs, capability.SpecFailures}
	if s.hasErrors() || s.Probe != nil {
		needed = append(needed, capability.QueueTracing)
	}
	if test := r.Test(s.Last().Name); test == nil || test.Failure == nil {
		needed = append(needed, s.neededForSimilar()...) // a pass counts only together with similar schedules
	}
	return r.Missing.Among(needed...)
}

// neededForSimilar returns the capabilities with which a replay chooses similar schedules, and judges their failures.
func (s Schedule) neededForSimilar() []capability.Capability {
	if s.hasErrors() {
		return []capability.Capability{capability.WaitLimits, capability.Resync}
	}
	return []capability.Capability{capability.WaitLimits}
}

// accountForMissing gives no verdict to a finished search whose result depends on a missing capability. The races that the
// search has found remain. Any other missing capability becomes advice.
func (s *search) accountForMissing() {
	for _, c := range s.missing {
		explanation := capability.MissingSet{c}.Explain()
		if effect := effectOfMissing(s, c); effect != "" && s.NoVerdict == "" {
			s.NoVerdict = effect + ", because " + explanation
		} else {
			s.Advice = append(s.Advice, Caution{Kind: string(c), Text: explanation})
		}
	}
}

// effectOfMissing says what the search could not do without a capability, or returns "" if it has not needed that one.
func effectOfMissing(s *search, c capability.Capability) string {
	if s.options.Goal != nil { // such a search fails no write, and any race with the reported failure answers it
		return ""
	}
	hasRaces := slices.ContainsFunc(s.Races, isOfFailingTest)
	hasExcusedError := slices.ContainsFunc(s.Excused, func(f Failed) bool { return f.NeedsError })
	hasJudgedFailure := hasRaces || hasExcusedError
	switch {
	case c == capability.QueueTracing && s.Trials > 0:
		return "the search could not fail the controllers' writes"
	case c == capability.Resync && hasJudgedFailure:
		return "the search may have overlooked that a failure is a controller's bug"
	case c == capability.CacheReads && hasRaces:
		return "the classes and IDs of the findings are uncertain"
	}
	return ""
}
