package wire

// A RealProbeEvent is something that has happened since a probe has stopped its test on real envtest. Exactly one field is set.
type RealProbeEvent struct {
	// Begins is a step that begins.
	Begins ProbeStep   `json:",omitempty"`
	Change *RealObject `json:",omitempty"`
	// Terminating is an object whose deletion has not finished after the last step.
	Terminating *RealObject `json:",omitempty"`
	// IsOver reports that the probe has taken all its steps, or has met a RealEvent.Obstacle.
	IsOver bool `json:",omitempty"`
}

// A RealObject is an object after a write. A write that changes only times does not count.
type RealObject struct {
	Kind, Name string
	// Actor has made the write. It is ActorTest, ActorController or ProbeProcess.
	Actor      string
	Effect     WriteEffect
	Finalizers []string `json:",omitempty"`
	// IsOfPredecessor reports that the object belongs to the target of the probe, and not to a namesake of that target.
	IsOfPredecessor bool `json:",omitempty"`
}

// A WriteEffect is what a write does to its object, as a verb.
type WriteEffect string

// The values of WriteEffect.
const (
	Creates WriteEffect = "creates"
	Changes WriteEffect = "changes"
	Removes WriteEffect = "removes"
)
