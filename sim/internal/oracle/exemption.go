package oracle

import "github.com/vmreplay/vmreplay/sim/internal/simrun"

// The reasons of exemptions. An oracle that has nothing to look at, such as cleans-up without a deletion, gives none.
const (
	// InvalidInput means that the final manifests do not work in a fresh run either.
	InvalidInput simrun.Reason = "invalid input"
	// RefusedEvent means that an event of the timeline failed.
	RefusedEvent simrun.Reason = "refused event"
	// UnhealthyBaseline means that the operator is never content, for example because no stub answers
	// it. Only what it evidently does in spite of that is compared.
	UnhealthyBaseline simrun.Reason = "unhealthy baseline"
	// ImmutableField means that Kubernetes does not allow the update that an edit calls for.
	ImmutableField simrun.Reason = "immutable field"
	// DeclinedEdit means that the operator reports that it does not apply an edit, or not yet.
	DeclinedEdit simrun.Reason = "declined edit"
	// EditedInput means that the user edits an object that a spec names, so that any further reconcile may change a child.
	EditedInput simrun.Reason = "edited input"
	// RefusedInStatus means that the status says why the operator does not accept an object that the schema admits.
	RefusedInStatus simrun.Reason = "refused in the status"
	// FinishedWork means that an object stands for work that runs once, and has ended.
	FinishedWork simrun.Reason = "finished work"
	// KeptOnPurpose means that the user paused an object, or asked for its children to be kept.
	KeptOnPurpose simrun.Reason = "kept on purpose"
	// StuckRollout means that a StatefulSet has the right template, and that Kubernetes waits for a
	// broken pod, as it documents.
	StuckRollout simrun.Reason = "stuck StatefulSet rollout"
	// Scripted means that the timeline plays another controller in a way that a fresh run cannot repeat: it binds a pod, or
	// writes the status of a built-in kind, or of an object that is also edited or deleted.
	Scripted simrun.Reason = "scripted status"
	// Waived means that an entry of ignore covers every difference.
	Waived simrun.Reason = "waived"
	// Unfinished means that the operator is down at the end, or that a run ended early.
	Unfinished simrun.Reason = "unfinished run"
)
