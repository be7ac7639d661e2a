package suite

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ProbeRun is the record of a run with a probe. All its lists are in the order of time, and cover the whole run.
type ProbeRun struct {
	// Steps holds the steps that have ended.
	Steps []ProbeStepRun
	// Interrupted is the step during which the run has ended, as after a crash, or nil. It has no End.
	Interrupted *ProbeStepRun
	Writes      []RecordedWrite
	Queues      []QueueOperation
	Panics      []ProbePanic
	// HasBegun reports that the first step has begun, and IsAbandoned that the test has exceeded its time limit during a step.
	HasBegun, IsAbandoned bool
	// IsComplete reports that the probe has taken all its steps. Otherwise Obstacle may say what has stopped it.
	IsComplete bool
	Obstacle   string
	// Violating is set if the failure of the probe's test stands in for a violation of a rule. It holds the result as it was
	// before that failure was entered. The run itself never sets it.
	Violating *SuiteResult
}

// BegunSteps returns Steps and Interrupted.
func (p *ProbeRun) BegunSteps() []ProbeStepRun {
	if p.Interrupted == nil {
		return p.Steps
	}
	return append(slices.Clip(p.Steps), *p.Interrupted)
}

// A ProbeStepRun is a step that a probe has taken.
type ProbeStepRun struct {
	Step       wire.ProbeStep
	Start, End time.Duration
	// After is the point of the test's last write before the stop, as in wire.PlannedProbe.
	After string
	// Target is the object of wire.StepDelete or wire.StepRecreate.
	Target engine.Ref
}

// A RecordedWrite is a change of one object.
type RecordedWrite struct {
	engine.Change
	At time.Duration
	// Actor is wire.ActorTest, wire.ActorController, wire.ProbeProcess, or the process of a fake.
	Actor string
	// Worker is the reconcile that has made the write, if any. Stack holds the frames in the user's module, innermost first.
	Worker string
	Stack  []wire.StackLine
	// Cluster counts the environments of the run, from 0.
	Cluster int
	// InSetUp reports that no test was running.
	InSetUp bool
}

// A QueueOperation is an operation of a work queue.
type QueueOperation struct {
	At time.Duration
	// Op is an operation of package protocol, such as QueueGet.
	Queue, Op, Key string
	// Delay is set for a delayed add.
	Delay time.Duration
	// CancelsDelay reports a get from a priority queue, which holds each key only once.
	CancelsDelay bool
}

// Worker returns the name of the key's reconciles: the queue, a space and the key.
func (o QueueOperation) Worker() string { return o.Queue + " " + o.Key }

// A ProbePanic is a panic that a library has recovered outside the goroutines of tests.
type ProbePanic struct {
	At    time.Duration
	Value string
	Stack []wire.StackLine
}
