package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// MissingForSearch returns the missing capabilities of a run's binary without which no search begins. A binary lacks specs
// only if two patches of Ginkgo do not fit, one of which has no anchor.
func MissingForSearch(r *suite.SuiteResult) capability.MissingSet {
	return r.Missing.Among(capability.Specs)
}

// MissingForReplay returns the missing capabilities of a run's binary without which the run cannot apply the schedule.
func (s Schedule) MissingForReplay(r *suite.SuiteResult) capability.MissingSet {
	needed := []capability.Capability{capability.Specs}
	if s.HasErrors() || s.Probe != nil {
		needed = append(needed, capability.QueueTracing)
	}
	last := r.Test(s.Last().Name)
	isOfSpec := last != nil && last.Kind == wire.Spec
	if isOfSpec && s.Probe != nil {
		needed = append(needed, capability.SpecNodes)
	}
	if isOfSpec && !followsOrder(s, r) {
		needed = append(needed, capability.SpecOrder)
	}
	return r.Missing.Among(needed...)
}

// followsOrder reports whether a run has begun the tests of a schedule in the schedule's order.
func followsOrder(s Schedule, r *suite.SuiteResult) bool {
	left := s.Entries
	for _, test := range r.Tests {
		if len(left) > 0 && test.Name == left[0].Name {
			left = left[1:]
		}
	}
	return len(left) == 0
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
