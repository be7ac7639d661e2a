package wire

import "time"

// ProbeProcess is the actor of a probe's steps in a trace.
const ProbeProcess = "probe"

// A PlannedProbe stops a test, and then takes the test's world one step further. Saved findings store these fields.
type PlannedProbe struct {
	Action ProbeAction
	// Test names the test that stops.
	Test string
	// After is the point of a write of that test, such as "test: update Site #1". The test stops before its next write, or else
	// at the end of its body. It stops there too if it never makes the write, or if After is empty.
	After string `json:",omitempty"`
	// IsPaced makes the test wait for idle controllers before each of its earlier writes. A lost wake-up needs that: a
	// reconcile that is still running would see the write without any event.
	IsPaced bool `json:",omitempty"`
	// Target is set for ProbeDelete and ProbeRecreate.
	Target ProbeTarget `json:",omitzero"`
}

// A ProbeAction is what a probe does to the world of a test.
type ProbeAction string

// The values of ProbeAction.
const (
	// ProbeEnqueue enqueues every key that a work queue has handed out.
	ProbeEnqueue ProbeAction = "enqueue"
	// ProbeDelete deletes the target, and later all other objects of the test.
	ProbeDelete ProbeAction = "delete"
	// ProbeRecreate deletes the target, and creates it again as the test did.
	ProbeRecreate ProbeAction = "recreate"
	// ProbeSurvey is a brief ProbeEnqueue before every write of the test. What it finds is only a suspicion, and is never saved.
	ProbeSurvey ProbeAction = "survey"
)

// A ProbeTarget is an object, without its name, because suites draw their names at random.
type ProbeTarget struct {
	Kind string
	// Number counts the objects of the kind that were created during the tests of the run, from 1. If that object is gone
	// or was never created, the newest object of the kind takes its place.
	Number int
}

// A ProbeStep is one step of a probe.
type ProbeStep string

// The values of ProbeStep.
const (
	// StepSettle waits until no reconcile runs and no object has changed for a moment. StepLinger waits longer, for back-offs
	// and for the controllers' own timers.
	StepSettle ProbeStep = "settle"
	StepLinger ProbeStep = "linger"
	// StepPace comes before a write of a paced test. It is a StepSettle that also waits once for the requeues that are due
	// within ShortRequeue, because their reconciles would see the write without any event.
	StepPace ProbeStep = "pace"
	// StepEnqueue enqueues every key, and the rules judge the writes that follow.
	StepEnqueue ProbeStep = "enqueue"
	// StepEnqueueAgain does the same, to show which writes every reconcile makes.
	StepEnqueueAgain ProbeStep = "enqueue again"
	// StepCollect starts the garbage collector and the protection of volumes, which envtest lacks.
	StepCollect ProbeStep = "collect"
	StepDelete  ProbeStep = "delete"
	// StepAwaitDeletion waits until the target is gone.
	StepAwaitDeletion ProbeStep = "await deletion"
	StepRecreate      ProbeStep = "recreate"
	// StepDeleteRest deletes the other objects that the test has created, the newest first, and waits after each.
	StepDeleteRest ProbeStep = "delete the rest"
	// StepOutlast waits for the longest usual back-off, if any object is still terminating.
	StepOutlast ProbeStep = "outlast"
)

// ShortRequeue is the longest delay of a requeue for which StepPace waits.
const ShortRequeue = 10 * time.Second

// Steps returns what the probe does at a stop.
func (a ProbeAction) Steps() (steps []ProbeStep) {
	add := func(more ...ProbeStep) { steps = append(steps, more...) }
	check := []ProbeStep{StepEnqueue, StepSettle, StepEnqueueAgain, StepSettle}
	switch a {
	case ProbeSurvey:
		add(StepSettle, StepEnqueue, StepSettle, StepEnqueueAgain, StepPace)
	case ProbeEnqueue:
		add(StepLinger)
		add(check...)
	case ProbeDelete:
		// The first check completes whatever the test has left undone, so that the later ones are about the deletion.
		add(StepCollect, StepSettle)
		add(check...)
		add(StepDelete, StepLinger)
		add(check...)
		add(StepDeleteRest, StepLinger)
		add(check...)
		add(StepOutlast)
	case ProbeRecreate:
		add(StepSettle)
		add(check...)
		// The collector starts late, so the namesake meets the children of its predecessor.
		add(StepDelete, StepAwaitDeletion, StepSettle, StepEnqueueAgain, StepSettle)
		add(StepRecreate, StepSettle, StepCollect, StepLinger)
		add(check...)
	}
	return steps
}

// A ProbeStop says that a test is about to write, has come to the end of its body, or is about to fail. The answer is a ProbeOrder.
type ProbeStop struct {
	Test  string
	AtEnd bool `json:",omitempty"`
	// Fails is set together with AtEnd. A paced test may fail because it has waited in vain for the very write that a lost
	// wake-up holds back, so the probe takes its steps before that failure is reported.
	Fails bool `json:",omitempty"`
	// Continues reports that the test has carried out an order at this stop.
	Continues bool `json:",omitempty"`
}

// A ProbeOrder tells a stopped test what to do before it asks again. With the zero value, the test goes on.
type ProbeOrder struct {
	Enqueue bool          `json:",omitempty"`
	Sleep   time.Duration `json:",omitempty"`
}
