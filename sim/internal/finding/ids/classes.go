package ids

// The classes of mistakes that the path of the code shows: see package cause.
const (
	Decides      = "decides"
	DropsError   = "drops-error"
	BacksOff     = "backs-off"
	Rejected     = "rejected"
	MissesEvent  = "misses-event"
	Unwatched    = "unwatched"
	Blocks       = "blocks"
	Skips        = "skips"
	Duplicates   = "duplicates"
	Abandons     = "abandons"
	Writes       = "writes"
	Repeats      = "repeats"
	RepeatsNoOp  = "repeats-no-op"
	Denied       = "denied"
	SharedWriter = "shared-writer"
	Panics       = "panics"
	Usurps       = "usurps"
	EndsWrong    = "ends-wrong"
	Complains    = "complains"
	KeepsField   = "keeps-field"
	BuildsWrong  = "builds-wrong"
	LacksWrite   = "lacks-write"
	LacksBackOff = "lacks-back-off"
)

// The classes of mistakes that the end of a history shows: see history/generate. Package cause uses the first two
// as well. A failure of no such class has the name of its check or oracle instead.
const (
	DeletionHangs     = "deletion-hangs"
	NeedsRestart      = "needs-restart"
	RecreatesChildren = "recreates-children"
	LeftAfterDeletion = "left-after-deletion"
	NotRepaired       = "not-repaired"
	LeftAfterEdit     = "left-after-edit"
	MissingAfterEdit  = "missing-after-edit"
	RemovalIgnored    = "removal-ignored"
	EditIgnored       = "edit-ignored"
	NotRecovered      = "not-recovered"
	HistoryMatters    = "history-matters"
)

// AbsentComponent is the class of a deletion that waits for a program which does not run.
const AbsentComponent = "absent-component"

// The classes of hazards: see package upgrade.
const (
	PodsRestart        = "pods-restart"
	WriteRefused       = "write-refused"
	RequestDenied      = "request-denied"
	OperatorCrashes    = "operator-crashes"
	HotLoop            = "hot-loop"
	ObjectRejected     = "object-rejected"
	FieldPruned        = "field-pruned"
	ChildOrphaned      = "child-orphaned"
	UnlikeFreshInstall = "unlike-fresh-install"
)
