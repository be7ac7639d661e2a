package latestart

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// LateStartKind implements kinds.FaultKind.
type LateStartKind struct{}

// Name implements kinds.FaultKind.
func (LateStartKind) Name() races.KindName { return "late starts" }

// Decides implements kinds.FaultKind.
func (LateStartKind) Decides(s races.Schedule) bool {
	return slices.ContainsFunc(s.Faults(), suite.IsLateStart)
}

// NewPlanner implements kinds.FaultKind.
func (LateStartKind) NewPlanner(of *planning.SearchedSuite) planning.Planner {
	return &startPlanner{searched: of, tests: map[startAim]int{}}
}

// RandomFaults implements kinds.FaultKind. All tests share the controllers, so a test beside the searched one gets no such fault.
func (LateStartKind) RandomFaults(*suite.TestRun, *suite.SuiteResult) planning.RandomFaults {
	return nil
}

// Simplify implements kinds.FaultKind. The fault has no milder form, because a restart takes any time.
func (LateStartKind) Simplify(*analysis.FailureAnalysis) {}

// NamesCause implements kinds.FaultKind. Judge has ruled out every cause that needs only a late controller.
func (LateStartKind) NamesCause() bool { return true }

// Similar implements kinds.FaultKind. An edit may renumber the listeners, so the late starts are aimed anew, as in a search.
func (LateStartKind) Similar(saved *analysis.FailureAnalysis, _ bool) (similar []races.Schedule, ok bool) {
	plain := saved.Schedule.WithoutFaults()
	result := saved.Surveyed(plain)
	if !races.IsConclusive(result, plain) {
		return nil, false
	}
	for i, e := range saved.Schedule.Entries {
		test := result.Test(e.Name)
		if test == nil || !slices.ContainsFunc(e.Faults, suite.IsLateStart) {
			continue
		}
		for _, t := range trialsOf(test) {
			similar = append(similar, saved.Schedule.WithFaults(i, fault.Schedule{t.fault}))
		}
	}
	return similar, true
}

// WhyOnlySimulated says why real servers cannot repeat a fault of this kind. It returns "" for other faults.
func (LateStartKind) WhyOnlySimulated(f engine.Fault) string {
	if !suite.IsLateStart(f) {
		return ""
	}
	return "the finding starts a controller late, and only the simulation can hold one: to see it with go test, start that controller after the writes that vmreplay show prints before its start"
}
