package clock

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// ClockKind is the kind of fault that ends a second or a day at an awkward moment, or makes two readings of the clock equal.
type ClockKind struct{}

// Name implements kinds.FaultKind.
func (ClockKind) Name() races.KindName { return races.OfClock }

// Decides implements kinds.FaultKind.
func (ClockKind) Decides(s races.Schedule) bool {
	return slices.ContainsFunc(s.Faults(), suite.IsOfClock)
}

// NewPlanner implements kinds.FaultKind.
func (ClockKind) NewPlanner(of *planning.SearchedSuite) planning.Planner { return newClockPlanner(of) }

// RandomFaults implements kinds.FaultKind. All tests share the clock, so a test beside the searched one gets no such fault.
func (ClockKind) RandomFaults(*suite.TestRun, *suite.SuiteResult) planning.RandomFaults { return nil }

// Simplify implements kinds.FaultKind.
func (ClockKind) Simplify(a *analysis.FailureAnalysis) { shortenPeriod(a) }

// Judge implements kinds.FaultKind.
func (ClockKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict { return judgeClock(a) }

// Describe implements kinds.FaultKind.
func (ClockKind) Describe(test *suite.TestRun, _ bool) (clauses []string) {
	for _, f := range test.Clock {
		clauses = append(clauses, DescribeFault(f))
	}
	return clauses
}

// Explain implements kinds.FaultKind.
func (ClockKind) Explain(a *analysis.FailureAnalysis, r *races.Race, _ analysis.ControlVerdict) {
	explainClock(a, r)
}

// TrialCounts implements kinds.TrialCounter.
func (ClockKind) TrialCounts(s *finding.SuiteDetails) (noun string, planned, tried *int) {
	return "clock fault", &s.ClockTrials, &s.ClocksTried
}

// NamesCause implements kinds.FaultKind. The cause is the reading of the clock.
func (ClockKind) NamesCause() bool { return true }

// Similar implements kinds.FaultKind.
func (ClockKind) Similar(saved *analysis.FailureAnalysis, _ bool) ([]races.Schedule, bool) {
	surveyed := saved.Surveyed(saved.Schedule.WithoutFaults())
	if !races.IsConclusive(surveyed, saved.Schedule) || surveyed.Tests == nil {
		return nil, false
	}
	return similarClockFaults(saved.Schedule, surveyed), true
}

// WhyOnlySimulated says why real servers cannot repeat a fault of this kind. It returns "" for other faults.
func (ClockKind) WhyOnlySimulated(f engine.Fault) string {
	if !suite.IsOfClock(f) {
		return ""
	}
	return "the finding needs the clock to show a certain time, and only the simulation can set it: to see a boundary with go test, sleep until it at the line that vmreplay show prints"
}
