package kinds

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// A FaultKind is one way in which a run can be unlucky. It has all that the stages of a search need to know about such faults.
type FaultKind interface {
	// Name identifies the kind in a report.
	Name() races.KindName
	// Decides reports whether the failure of a schedule is this kind's to judge, explain and vary.
	Decides(races.Schedule) bool

	// NewPlanner returns the planner of the kind's trials in one suite.
	NewPlanner(*planning.SearchedSuite) planning.Planner
	// RandomFaults returns the faults for a test that only runs beside the searched one, or nil. The test has passed in the run.
	RandomFaults(*suite.TestRun, *suite.SuiteResult) planning.RandomFaults

	// Simplify adopts milder faults that give the same failure. The shrinker has already removed the needless ones.
	Simplify(*analysis.FailureAnalysis)
	// Judge makes the control runs that say whose race the failure is.
	Judge(*analysis.FailureAnalysis) analysis.ControlVerdict

	// Describe returns a clause for each fault of the kind that a test has had. isRival reports that the test has run in
	// parallel with the failing one.
	Describe(test *suite.TestRun, isRival bool) []string
	// Explain sets the ID, the cause and the sides of a race.
	Explain(*analysis.FailureAnalysis, *races.Race, analysis.ControlVerdict)
	// NamesCause reports that Explain has the last word, so that no further run looks for a culprit such as a stale read.
	NamesCause() bool

	// Similar returns the schedules that a replay tries when the saved one passes, which is the schedule of the analysis.
	// isUnapplied reports that the run has not come to every saved fault. ok is false if a run that it needs has no verdict.
	Similar(saved *analysis.FailureAnalysis, isUnapplied bool) (similar []races.Schedule, ok bool)
}

// A pointDescriber is a kind whose saved faults are neither delays nor errors.
type pointDescriber interface {
	// DescribePoint returns the clause for a fault of the kind, or "" for any other fault.
	DescribePoint(engine.Fault) string
}

// A pauseAvoider is a kind whose faults may lose their effect if a control run lets the test wait.
type pauseAvoider interface{ AvoidsPauses() }

// A TrialCounter is a kind whose trials have their own counts in a report. All other kinds count as faults of requests.
type TrialCounter interface {
	// TrialCounts returns the noun for one trial, and the report's counts of the planned trials and of the tried ones.
	TrialCounts(*finding.SuiteDetails) (noun string, planned, tried *int)
}

// SurvivesPause reports whether the faults of a schedule keep their effect if a control run lets the test wait.
func SurvivesPause(s races.Schedule) bool {
	_, avoidsPauses := Of(s).(pauseAvoider)
	return !avoidsPauses
}
