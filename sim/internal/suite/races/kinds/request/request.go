package request

import (
	"math/rand/v2"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// RequestKind is the kind of fault that makes requests and watch events late, and fails the writes of controllers. It also
// stands for the failures that need no fault, but only another seed or order.
type RequestKind struct{}

// Name implements kinds.FaultKind.
func (RequestKind) Name() races.KindName { return races.OfRequests }

// Decides implements kinds.FaultKind. The control runs for requests can judge any schedule.
func (RequestKind) Decides(races.Schedule) bool { return true }

// NewPlanner implements kinds.FaultKind.
func (RequestKind) NewPlanner(of *planning.SearchedSuite) planning.Planner {
	return newRequestPlanner(of)
}

// RandomFaults implements kinds.FaultKind.
func (RequestKind) RandomFaults(test *suite.TestRun, _ *suite.SuiteResult) planning.RandomFaults {
	s := surveyOf(test, new(planning.SearchedSuite))
	if len(s.operations) == 0 {
		return nil
	}
	name := test.Name
	return func(plan *suite.FaultPlan, random *rand.Rand) { plan.Rules[name] = s.randomRule(random) }
}

// Simplify implements kinds.FaultKind. A request has no milder fault than a shorter delay, which the shrinker finds itself.
func (RequestKind) Simplify(*analysis.FailureAnalysis) {}

// Judge implements kinds.FaultKind.
func (RequestKind) Judge(a *analysis.FailureAnalysis) analysis.ControlVerdict {
	return judgeRequests(a)
}

// Describe implements kinds.FaultKind.
func (RequestKind) Describe(test *suite.TestRun, _ bool) (clauses []string) {
	for _, o := range runquery.Filter(test.Operations, runquery.HasFault) {
		clauses = append(clauses, describeFault(o))
	}
	return clauses
}

// Explain implements kinds.FaultKind.
func (RequestKind) Explain(a *analysis.FailureAnalysis, r *races.Race, v analysis.ControlVerdict) {
	explainRequests(a, r, v)
}

// NamesCause implements kinds.FaultKind.
func (RequestKind) NamesCause() bool { return false }

// Similar implements kinds.FaultKind.
func (RequestKind) Similar(saved *analysis.FailureAnalysis, isUnapplied bool) ([]races.Schedule, bool) {
	return similarSchedules(saved.Schedule, saved.Result, isUnapplied), true
}
