package engine

import (
	"cmp"
	"time"
)

// Config is everything that a run depends on besides the programs.
type Config struct {
	Seed uint64
	// Start is the processes' clock at the start of the run.
	Start time.Time
	// End is the length of the run.
	End     time.Duration
	Latency Latency
	Limits  Limits
	Server  Server
	// PureReads says whether, at present, to read from the Server and to encode its events changes
	// nothing and asks nobody: only then is anything foreseen. It may be nil.
	PureReads func() bool
	// Call answers calls to systems that are not Kubernetes. It may be nil.
	Call func(process, system, op string, args []string) ([]byte, error)
	// Systems answer requests to others than the API server. It may be nil.
	Systems func(*Request) *Response
	// Local tells calls that the client answers from its own memory; they take
	// no time. It may be nil.
	Local func(system, op string) bool
	// Observe is called after every step, in order. It may be nil.
	Observe func(*Step)
	// Exchanges keeps the wording of requests and answers in the trace. It keeps
	// them in memory, so only runs that are to be looked at want it.
	Exchanges bool
	// Schedule are the faults of the run, at most one a decision.
	Schedule []Fault
	// Kill ends a process, whether it runs in the bubble or is a stand-in, and
	// starts it again after some time. It may be nil.
	Kill func(process string, restart time.Duration) error
	// Exited is told of a process that ended by itself, and its error. It may be nil.
	Exited func(process, text string)
	// Steal hands the lease that a process leads by to the next replica. It fails
	// if the process leads nothing. It may be nil.
	Steal func(process string) error
}

// Latency is how long things take in virtual time. A server that answers in no
// time makes loops of microseconds look like storms.
type Latency struct {
	Request time.Duration // default 1 ms
	Deliver time.Duration // default 2 ms
	Call    time.Duration // default 1 ms
	// Answer is how much later than a write its answer comes; default 0. If it is longer
	// than Deliver, nobody's caches are ever behind his own writes.
	Answer time.Duration
}

// Limits end a run that would not end well by itself.
type Limits struct {
	// Steps is how many decisions a run may take; default 20,000, and 60 for each second of a long one:
	// some programs ask for all that they look after every few seconds.
	Steps int
	// PerKey is how many requests of one name may be granted within one second, and
	// how often a key may be taken from its queue in one without any; default 300. One
	// object may be read three times as often.
	PerKey int
	// Notes is how many remarks of its processes the trace keeps, at most a fifth of
	// them of one second; default 500,000. Long ones count for each kilobyte.
	Notes int
}

func (c *Config) setDefaults() {
	latency, limits := &c.Latency, &c.Limits
	latency.Request = cmp.Or(latency.Request, time.Millisecond)
	latency.Deliver = cmp.Or(latency.Deliver, 2*time.Millisecond)
	latency.Call = cmp.Or(latency.Call, time.Millisecond)
	limits.Steps = cmp.Or(limits.Steps, max(20_000, 60*int(c.End/time.Second)))
	limits.PerKey = cmp.Or(limits.PerKey, 300)
	limits.Notes = cmp.Or(limits.Notes, 500_000)
}
