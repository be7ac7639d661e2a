package protocol

// The work queue operations that a process records in the trace. Each entry's Source is the queue's
// name, and its Key is the item.
const (
	QueueAdd         = "add"
	QueueGet         = "get"
	QueueDone        = "done"
	QueueForget      = "forget"
	QueueRateLimited = "add-rate-limited"
	QueueAddAfter    = "add-after"
)

// GetByPriority is the text of a get from a main function's priority queue. That queue has one entry for each key, so a get
// also removes a delayed add that is not due yet.
const GetByPriority = "main, by priority"

// The levels of log lines in the trace.
const (
	LevelInfo  = "info"
	LevelError = "error"
)

// SourceRecovered is the Arrival.Source of a message that reports a panic which a library
// recovered. Text is the panic value, and Callers is the stack of the panic, whether or not
// bubble.Options.Callers is set.
const SourceRecovered = "recovered"
