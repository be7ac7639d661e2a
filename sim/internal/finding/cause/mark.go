package cause

// A Mark is the source line at which the operator decides wrongly, and what it does there.
type Mark struct {
	// File is relative to the module, like the positions of a CodeAction.
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	Act      Act    `json:"act"`
	// Queue and Key name the reconcile that runs the line. They are set only for a check with an expression.
	Queue string `json:"queue,omitempty"`
	Key   string `json:"key,omitempty"`
	// Request is the request that Act is about, such as "create Job". It may be empty.
	Request string `json:"request,omitempty"`
	// Failed is the request whose failure leads to the marked line. Stale lists what the cache lacks, such
	// as "a Pod" or "the newest state of a Widget". Either field may be empty.
	Failed string `json:"failed,omitempty"`
	Stale  string `json:"stale,omitempty"`
	// Condition is the source text of the condition that decides, if there is one. Entered reports that the
	// failing run enters its block. Values describes the fields that the condition reads, as far as they are known.
	Condition string `json:"condition,omitempty"`
	Entered   bool   `json:"entered,omitempty"`
	Values    string `json:"values,omitempty"`
	// Logged is an error that the reconcile with the marked code logs, and that no passing run has.
	Logged string `json:"logged,omitempty"`
}

// An Act is what the operator does at a marked line.
type Act string

// The acts.
const (
	// Skips means that the reconcile returns or branches here, and so does not reach Request, which a
	// passing run makes.
	Skips Act = "skips"
	// DropsError means that the error of Failed ends here, and the reconcile is not retried.
	DropsError Act = "drops-error"
	// Writes means that the operator makes Request here, which a passing run does not.
	Writes Act = "writes"
	// Repeats means that the operator makes Request here again and again.
	Repeats Act = "repeats"
	// Leaves means only that the object that ends up wrong is written here, by Request. It is the last resort.
	Leaves Act = "leaves"
	// SkipsField means that the reconcile branches here, and so does not set the field that ends up wrong.
	SkipsField Act = "skips-field"
	// SetsField means that the field that ends up wrong is set here.
	SetsField Act = "sets-field"
	// OmitsField means that the operator makes Request here after the change, and leaves the wrong field as it is.
	OmitsField Act = "omits-field"
	// MergesOnly means that Request is a merge patch with the whole desired object, which removes no field.
	MergesOnly Act = "merges-only"
	// FindsNoChange means that the reconcile gets to this call, which writes the object in a passing run, and sends nothing.
	FindsNoChange Act = "finds-no-change"
	// LacksWrite means that the object is created here, and that the code of the reconcile has no call that makes Request.
	LacksWrite Act = "lacks-write"
	// Fails means that the error arises here with which every reconcile fails.
	Fails Act = "fails"
	// IgnoresEvent means that this function sets up the watches, and that none of them enqueues the key
	// when the object changes.
	IgnoresEvent Act = "ignores-event"
	// Blocks means that the reconcile never returns from this function after it has made Request.
	Blocks Act = "blocks"
	// Requeues means that the reconcile decides here, after the request Failed, to have its key retried without back-off.
	Requeues Act = "requeues"
	// Panics means that the operator panics here.
	Panics Act = "panics"
	// IsDenied means that the operator makes Request here, which its roles do not allow.
	IsDenied Act = "is-denied"
	// RunsLast means only that this is the last known position before the check fails.
	RunsLast Act = "runs-last"
)
