package loop

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A Violation is what a task reports to triage: a check that fails in a run, or a harm that a comparison shows.
//
// A task that knows only a history of a sample sets the first four fields. The owner of the case's world then confirms the
// failure and fills in the rest. Any other task also sets About, and whatever else it knows.
type Violation struct {
	// Case is the smallest case that is known to fail. Run is the latest run that has shown the violation, from which
	// triage makes the finding if no time is left to run Case again. Check is the name of the check that fails.
	Case  Case
	Run   *run.Result
	Check string
	// Claim, if set, is what the task knows beyond that run. Its ID applies unless the diagnosis finds the mistake in the code.
	Claim *finding.Claim

	// About is the report of the scenario, and Origin says who wrote the scenario.
	About  *finding.Report
	Origin ScenarioOrigin
	// Draft is the scenario to save. If Draft is nil, the scenario of Run is saved as it is.
	Draft finding.Draft
	// Judge sets the doubt about the finding, and may lower its rank. If Judge is nil, no sample is consulted.
	Judge func(*Violation, *finding.Finding)

	// Finding is set by a search for faults, which has diagnosed the failure while it shrank the schedule.
	Finding *finding.Finding
	// Stated is set for the hazard of an upgrade, which needs no diagnosis and may have no Run. Replay repeats the upgrade.
	Stated *finding.Statement
	Replay string

	Study
	// Omitted is the step of the analysis for which no time was left. Run may lack call stacks if it was not confirmed.
	Omitted finding.AnalysisStep
	// Processes are the programs whose code may be at fault.
	Processes []string
	// Passing is a similar run that passes the check, and Typical the creation of the sample. The diagnosis looks for
	// the place where Run parts from them. Each may be nil.
	Passing *run.Result
	Typical *engine.Trace
	// NoFormerID reports that no release has identified such a failure by its check, so no baseline has that ID.
	NoFormerID bool

	// Trigger says what the user or the cluster did, one step per line.
	Trigger []string
	// Message, if set, replaces the message of the check.
	Message string
	// Why, if set, is a sentence that opens the explanation.
	Why   string
	Notes []string
}

// A ScenarioOrigin says where a failing scenario comes from.
type ScenarioOrigin int

const (
	// FromSearch is a scenario or a schedule that this command has made. Its finding is saved as a new file.
	FromSearch ScenarioOrigin = iota
	// FromProject is a file of the project that the user wrote, or a saved finding.
	FromProject
	// FromInit is a file of the project that vmreplay init has recorded.
	FromInit
)

// A Study is what further runs show about a check that fails in a case.
type Study struct {
	// Healing says how long the failure lasts.
	Healing consequence.Healing
	// NeedsTiming reports that the check passes with other seeds and latencies.
	NeedsTiming bool
}

// A Disposition is what triage has made of a violation.
type Disposition struct {
	// ID is that of the finding, or "" if there is none.
	ID string
	// Known reports that the baseline accepts the finding, and Doubtful that the violation proves no bug.
	Known, Doubtful bool
	// Provisional reports that another violation of the same mistake may prove what this one has left open, or show more harm.
	Provisional bool
	// Affects adds further fields that the mistake gets wrong to the finding. It is nil if there is no finding.
	Affects func(fields ...string)
	// Unsaved says why the finding could not be saved. The task decides whether that ends the search.
	Unsaved error
}
