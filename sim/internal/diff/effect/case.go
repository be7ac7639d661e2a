package effect

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A SharedCase is an input that both revisions can run, with its schedule.
type SharedCase interface {
	Input() CaseInput
	// Run runs the case on one revision, with the user's seed plus attempt, and if possible with behaviour.LatencyOf(attempt).
	// Several tasks call it at once. It returns nil if the revision rejects the case, or if the run has no verdict.
	Run(t *loop.T, side coverage.Side, attempt uint64) *behaviour.Observation
}

// A Shrinkable is a case that has simpler versions.
type Shrinkable interface {
	// Shrink offers simpler versions, and goes on from each for which keeps is true. The difference shows by the time at.
	Shrink(at time.Duration, keeps func(SharedCase) bool)
}

// A Savable is a case that can be written as a scenario for the user's repository.
type Savable interface {
	// Scenario returns that scenario with the case's own checks. It lasts as long as the given run of the working tree.
	Scenario(head *behaviour.Observation) (*yamledit.Document, error)
}

// A RecordingCase is a case that can record the bodies of calls, which the runs of a search lack.
type RecordingCase interface {
	// RecordBodies applies to all later runs.
	RecordBodies()
}

// A CaseInput describes a case.
type CaseInput struct {
	Source CaseSource
	// Text is the name of a scenario or a spec, or the sentences of a history.
	Text string
	// Faults describes the schedule, and is empty if the case has none.
	Faults string
	// Size orders the examples of a function. It counts the actions and faults.
	Size int
}

// A CaseSource says where a case comes from. The values appear in JSON.
type CaseSource string

// The sources of cases.
const (
	Scenario CaseSource = "scenario"
	Spec     CaseSource = "spec"
	History  CaseSource = "history"
)
