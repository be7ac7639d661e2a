package effect

import (
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/changed"
	"github.com/vmreplay/vmreplay/sim/internal/workload/behaviour"
)

// A Case is an input that both revisions can run, with its schedule.
type Case interface {
	Input() Input
	// Run runs the case on one revision, with the user's seed plus attempt. It returns nil if the revision rejects the case, or
	// if the run has no verdict.
	Run(t *loop.T, side changed.Side, attempt uint64) *behaviour.Run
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
