package oracle

import "github.com/vmreplay/vmreplay/sim/internal/scenario/run"

// The reasons of exemptions. An oracle that has nothing to look at, such as cleans-up without a deletion, gives none.
const (
	// InvalidInput means that the final manifests do not work in a fresh run either.
	InvalidInput run.Reason = "invalid input"
	// RefusedEvent means that an event of the timeline failed.
	RefusedEvent run.Reason = "refused event"
	// UnhealthyBaseline means that the operator is never content, for example because no stub answers
	// it. Only what it evidently does in spite of that is compared.
	UnhealthyBaseline run.Reason = "unhealthy baseline"
	// ImmutableField means that Kubernetes does not allow the update that an edit calls for.
	ImmutableField run.Reason = "immutable field"
	// DeclinedEdit means that the operator reports that it does not apply an edit, or not yet.
	DeclinedEdit run.Reason = "declined edit"
	// EditedInput means that the user edits an object that a spec names, so that any further reconcile may change a child.
	EditedInput run.Reason = "edited input"
	// RefusedInStatus means that the status says why the operator does not accept an object that the schema admits.
	RefusedInStatus run.Reason = "refused in the status"
	// FinishedWork means that an object stands for work that runs once, and has ended.
	FinishedWork run.Reason = "finished work"
	// KeptOnPurpose means that the user paused an object, or asked for its children to be kept.
	KeptOnPurpose run.Reason = "kept on purpose"
	// StuckRollout means that a StatefulSet has the right template, and that Kubernetes waits for a
	// broken pod, as it documents.
	StuckRollout run.Reason = "stuck StatefulSet rollout"
	// Scripted means that the timeline plays another controller in a way that a fresh run cannot repeat: it binds a pod, or
	// writes the status of a built-in kind, or of an object that is also edited or deleted.
	Scripted run.Reason = "scripted status"
	// Waived means that an entry of ignore covers every difference.
	Waived run.Reason = "waived"
	// Unfinished means that the operator is down at the end, or that a run ended early.
	Unfinished run.Reason = "unfinished run"
)
