package effect

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
)

// A Case is an input that both revisions can run, with its schedule.
type Case interface {
	Input() Input
	// Run runs the case on one revision, with the user's seed plus attempt, and if possible with behaviour.LatencyOf(attempt).
	// Several tasks call it at once. It returns nil if the revision rejects the case, or if the run has no verdict.
	Run(t *loop.T, side changed.Side, attempt uint64) *behaviour.Run
}

// A Shrinkable is a case that has simpler versions.
type Shrinkable interface {
	// Shrink offers simpler versions, and goes on from each for which keeps is true. The difference shows by the time at.
	Shrink(at time.Duration, keeps func(Case) bool)
}

// A Savable is a case that can be written as a scenario for the user's repository.
type Savable interface {
	// Scenario returns that scenario with the case's own checks. It lasts as long as the given run of the working tree.
	Scenario(head *behaviour.Run) (*yamledit.Document, error)
}

// A Recorder is a case that can record the bodies of calls, which the runs of a search lack.
type Recorder interface {
	// RecordBodies applies to all later runs.
	RecordBodies()
}

// An Input describes a case.
type Input struct {
	Source Source
	// Text is the name of a scenario or a spec, or the sentences of a history.
	Text string
	// Faults describes the schedule, and is empty if the case has none.
	Faults string
	// Size orders the examples of a function. It counts the actions and faults.
	Size int
}

// A Source says where a case comes from. The values appear in JSON.
type Source string

// The sources of cases.
const (
	Scenario Source = "scenario"
	Spec     Source = "spec"
	History  Source = "history"
)
