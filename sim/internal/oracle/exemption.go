package oracle

// An Exemption says why an oracle did not compare a run, or compared only a part of it.
type Exemption struct {
	Oracle string
	Reason Reason
	// Hidden is what the oracle would report, if the reason is Waived.
	Hidden *Violation
}

// A Reason is a circumstance in which a difference proves nothing.
type Reason string

// The reasons. An oracle that has nothing to look at, such as cleans-up without a deletion, gives none.
const (
	// InvalidInput means that the final manifests do not work in a fresh run either.
	InvalidInput Reason = "invalid input"
	// RefusedEvent means that an event of the timeline failed.
	RefusedEvent Reason = "refused event"
	// UnhealthyBaseline means that the operator is never content, for example because no stub answers
	// it. Only what it evidently does in spite of that is compared.
	UnhealthyBaseline Reason = "unhealthy baseline"
	// ImmutableField means that Kubernetes does not allow the update that an edit calls for.
	ImmutableField Reason = "immutable field"
	// DeclinedEdit means that the operator reports that it does not apply an edit, or not yet.
	DeclinedEdit Reason = "declined edit"
	// EditedInput means that the user edits an object that a spec names, so that any further reconcile may change a child.
	EditedInput Reason = "edited input"
	// RefusedInStatus means that the status says why the operator does not accept an object that the schema admits.
	RefusedInStatus Reason = "refused in the status"
	// FinishedWork means that an object stands for work that runs once, and has ended.
	FinishedWork Reason = "finished work"
	// KeptOnPurpose means that the user paused an object, or asked for its children to be kept.
	KeptOnPurpose Reason = "kept on purpose"
	// StuckRollout means that a StatefulSet has the right template, and that Kubernetes waits for a
	// broken pod, as it documents.
	StuckRollout Reason = "stuck StatefulSet rollout"
	// Scripted means that the timeline plays another controller, which a fresh run would lack.
	Scripted Reason = "scripted status"
	// Waived means that an entry of ignore covers every difference.
	Waived Reason = "waived"
	// Unfinished means that the operator is down at the end, or that a run ended early.
	Unfinished Reason = "unfinished run"
)
