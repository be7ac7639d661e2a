package stall

import (
	"math/rand/v2"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds/request"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// StallKind is the kind of fault that holds a goroutine at a point where it synchronizes with others.
type StallKind struct{}

// Name implements kinds.FaultKind.
func (StallKind) Name() races.KindName { return races.OfStalls }

// Decides implements kinds.FaultKind.
func (StallKind) Decides(s races.Schedule) bool { return s.HasOnlyStalls() }

// NewPlanner implements kinds.FaultKind.
func (StallKind) NewPlanner(of *planning.SearchedSuite) planning.Planner { return newStallPlanner(of) }

// RandomFaults implements kinds.FaultKind. A round that has trials of requests has no map for stalls, and gets none.
func (StallKind) RandomFaults(test *suite.TestRun, r *suite.SuiteResult) planning.RandomFaults {
	s := stallSurveyOf(test, r, withoutChange)
	if s == nil {
		return nil
	}
	name := test.Name
	return func(plan *suite.FaultPlan, random *rand.Rand) {
		if plan.Stalls != nil {
			plan.Stalls[name] = s.randomPlan(random)
		}
	}
}

// Simplify implements kinds.FaultKind. A stall has no milder form than a shorter one, which the shrinker finds itself.
func (StallKind) Simplify(*analysis.FailureAnalysis) {}

// Judge implements kinds.FaultKind.
func (StallKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict { return judgeStalls(a) }

// Describe implements kinds.FaultKind.
func (StallKind) Describe(test *suite.TestRun, isRival bool) (clauses []string) {
	for _, applied := range test.Stalls {
		clauses = append(clauses, describeStallIn(test, applied, isRival))
	}
	return clauses
}

// Explain implements kinds.FaultKind. If the control runs have singled out a request of the test, the race is told as one of requests.
func (StallKind) Explain(a *analysis.FailureAnalysis, r *races.Race, v analysis.ControlVerdict) {
	if len(a.Stalls()) == 0 || v.TestOperation != nil {
		request.RequestKind{}.Explain(a, r, v)
		return
	}
	explainStalls(a, r)
}

// AvoidsPauses tells package kinds that a pause of the test could keep a stall from having its effect.
func (StallKind) AvoidsPauses() {}

// TrialCounts implements kinds.TrialCounter.
func (StallKind) TrialCounts(s *finding.SuiteDetails) (noun string, planned, tried *int) {
	return "stall", &s.StallTrials, &s.StallsTried
}

// NamesCause implements kinds.FaultKind.
func (StallKind) NamesCause() bool { return false }

// Similar implements kinds.FaultKind.
func (StallKind) Similar(saved *analysis.FailureAnalysis, isUnapplied bool) ([]races.Schedule, bool) {
	surveyed := saved.Surveyed(saved.Schedule)
	if !races.IsConclusive(surveyed, saved.Schedule) || surveyed.Tests == nil {
		return nil, false
	}
	return similarStalls(saved.Schedule, surveyed, isUnapplied), true
}

// WhyOnlySimulated says why real servers cannot repeat a fault of this kind. It returns "" for other faults.
func (StallKind) WhyOnlySimulated(f engine.Fault) string {
	if !suite.IsStall(f) {
		return ""
	}
	return "the finding stalls a goroutine, and only the simulation can hold one: to see it with go test, add a time.Sleep at each stall that vmreplay show prints"
}
