package version

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// VersionKind implements kinds.FaultKind.
type VersionKind struct{}

// Name implements kinds.FaultKind.
func (VersionKind) Name() races.KindName { return "versions" }

// Decides implements kinds.FaultKind.
func (VersionKind) Decides(s races.Schedule) bool {
	return slices.ContainsFunc(s.Faults(), suite.IsOfVersion)
}

// NewPlanner implements kinds.FaultKind.
func (VersionKind) NewPlanner(of *planning.SearchedSuite) planning.Planner {
	return &versionPlanner{source: newSourceIndex(of.Module)}
}

// RandomFaults implements kinds.FaultKind. All tests share the counter, so a test beside the searched one gets no such fault.
func (VersionKind) RandomFaults(*suite.TestRun, *suite.SuiteResult) planning.RandomFaults { return nil }

// Simplify implements kinds.FaultKind. The fault has no milder form.
func (VersionKind) Simplify(*analysis.FailureAnalysis) {}

// NamesCause implements kinds.FaultKind. The fault changes no timing, so no stale read or leftover can be the cause.
func (VersionKind) NamesCause() bool { return true }

// Similar implements kinds.FaultKind. An edit moves the writes, so the faults are aimed anew, as in a search.
func (VersionKind) Similar(saved *analysis.FailureAnalysis, _ bool) (similar []races.Schedule, ok bool) {
	for i, e := range saved.Schedule.Entries {
		test := saved.Result.Test(e.Name)
		if test == nil || !slices.ContainsFunc(e.Faults, suite.IsOfVersion) {
			continue
		}
		for _, faults := range trialsOf(test) {
			similar = append(similar, saved.Schedule.WithFaults(i, faults))
		}
	}
	return similar, true
}

// WhyOnlySimulated says why real servers cannot repeat a fault of this kind. It returns "" for other faults.
func (VersionKind) WhyOnlySimulated(f engine.Fault) string {
	if !suite.IsOfVersion(f) {
		return ""
	}
	return "the finding needs the resource version to gain a digit, and only the simulation can set the counter: to see it with go test, write objects until the version is just below a power of ten, before the write that vmreplay show prints"
}
