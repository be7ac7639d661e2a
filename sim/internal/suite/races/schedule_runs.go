package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// MissingForSearch returns the missing capabilities of a run's binary without which no search begins. Without the time limits,
// for example, a delay could outlast an Eventually, and a sound spec would fail.
func MissingForSearch(r *suite.SuiteResult) capability.MissingSet {
	return r.Missing.Among(capability.Specs, capability.SpecFailures, capability.WaitLimits)
}

// MissingForReplay returns the missing capabilities of a run's binary without which the run does not test the schedule.
func (s Schedule) MissingForReplay(r *suite.SuiteResult) capability.MissingSet {
	needed := []capability.Capability{capability.Specs, capability.SpecFailures}
	if s.HasErrors() || s.Probe != nil {
		needed = append(needed, capability.QueueTracing)
	}
	if test := r.Test(s.Last().Name); test == nil || test.Failure == nil {
		needed = append(needed, s.NeededForSimilar()...) // a pass counts only together with similar schedules
	}
	return r.Missing.Among(needed...)
}

// NeededForSimilar returns the capabilities with which a replay chooses similar schedules, and judges their failures.
func (s Schedule) NeededForSimilar() []capability.Capability {
	if s.HasErrors() {
		return []capability.Capability{capability.WaitLimits, capability.Resync}
	}
	return []capability.Capability{capability.WaitLimits}
}

// IsConclusive reports whether a run, which may be nil, has a verdict, and no other failure has kept the last test of its
// schedule from running.
func IsConclusive(r *suite.SuiteResult, s Schedule) bool {
	if r == nil || !r.HasVerdict() {
		return false
	}
	if test := r.Test(s.Last().Name); test != nil && test.State != wire.Skipped {
		return test.Failure != nil || test.State == wire.Passed
	}
	return r.Passed() && !slices.ContainsFunc(r.Tests, func(other *suite.TestRun) bool { return other.Failure != nil })
}

// Unapplied returns the points of the faults that a run of the schedule has not come to.
func (s Schedule) Unapplied(r *suite.SuiteResult) (points []string) {
	for _, e := range s.Entries {
		for _, f := range e.Faults {
			if t := r.Test(e.Name); t == nil || !slices.Contains(t.Faults, f) {
				points = append(points, f.Point)
			}
		}
	}
	return points
}
