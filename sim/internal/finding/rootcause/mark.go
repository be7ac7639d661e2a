package rootcause

// A Mark is the source line at which the operator decides wrongly, and what it does there.
type Mark struct {
	// File is relative to the module, like the positions of a Place.
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function"`
	Act      Act    `json:"act"`
	// Request is the request that Act is about, such as "create Job". It may be empty.
	Request string `json:"request,omitempty"`
	// Failed is the request whose failure leads to the marked line. Stale lists what the cache lacks, such
	// as "a Pod" or "the newest state of a Widget". Either field may be empty.
	Failed string `json:"failed,omitempty"`
	Stale  string `json:"stale,omitempty"`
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
	// Leaves means that the object that ends up wrong is written here, by Request, and not corrected later.
	Leaves Act = "leaves"
	// IgnoresEvent means that this function sets up the watches, and that none of them enqueues the key
	// when the object changes.
	IgnoresEvent Act = "ignores-event"
	// Blocks means that the reconcile never returns from this function after it has made Request.
	Blocks Act = "blocks"
	// Panics means that the operator panics here.
	Panics Act = "panics"
	// IsDenied means that the operator makes Request here, which its roles do not allow.
	IsDenied Act = "is-denied"
	// RunsLast means only that this is the last known position before the check fails.
	RunsLast Act = "runs-last"
)
