package engine

import (
	"cmp"
	"time"
)

// Config holds every input of a run except the programs.
type Config struct {
	Seed uint64
	// Start is the time that the processes' clocks show at the start of the run.
	Start time.Time
	// End is the length of the run.
	End     time.Duration
	Latency Latency
	Limits  Limits
	Server  Server
	// PureReads reports whether reading from the Server and encoding its events currently have no
	// side effects and call no webhook. Only then does Foresee compute responses ahead of time. It
	// may be nil.
	PureReads func() bool
	// Call executes a call to an external system. It may be nil.
	Call func(process, system, op string, args []string) ([]byte, error)
	// Systems answers HTTP requests to hosts other than the API server. It may be nil.
	Systems func(*Request) *Response
	// Callee returns the name, from PodCallee, of the faked pod that such a request is for, or "". It may
	// be nil.
	Callee func(*Request) string
	// RestartCallee makes the containers of that pod exit, and reports whether it did. It may be nil.
	RestartCallee func(*Request) bool
	// SystemsAt returns the names of the external systems that may answer such a request. It may be nil.
	SystemsAt func(*Request) []string
	// StartArgs returns the arguments with which a process would start now. It may be nil.
	StartArgs func(process string) []string
	// Local reports whether the client answers a call from its own cache. Such a call takes no
	// virtual time. It may be nil.
	Local func(system, op string) bool
	// Observe is called after every step, in order. It may be nil.
	Observe func(*Step)
	// Exchanges records the bodies of requests and responses in the trace. They stay in memory, so
	// set it only for runs that will be inspected.
	Exchanges bool
	// Schedule holds the faults to inject, at most one for each decision (request, watch event,
	// ...).
	Schedule []Fault
	// Inject chooses a fault for each decision that is raised, in place of a Schedule. It gets the request, if the decision
	// is one, and returns the zero value for no fault. It may be nil.
	Inject func(Point, *Request) Fault
	// Kill stops a process, either a controller or a fake cluster component, and restarts it after
	// the given delay. It may be nil.
	Kill func(process string, restart time.Duration) error
	// Exited is called with the name and error text of a process that exited on its own. It may be
	// nil.
	Exited func(process, text string)
	// Steal hands a process's leader lease to the next replica. It fails if the process is not the
	// leader. It may be nil.
	Steal func(process string) error
}

// Latency sets how long operations take in virtual time. With no latency, an ordinary reconcile
// loop would look like a request storm.
type Latency struct {
	Request time.Duration // time to serve an API request; default 1 ms
	Deliver time.Duration // time for a watch event to reach a cache; default 2 ms
	Call    time.Duration // time for a call to an external system; default 1 ms
	// Answer is the delay between committing a write and responding to it; default 0. If it exceeds
	// Deliver, a process's cache never lags behind its own writes.
	Answer time.Duration
	// Jitter lengthens each API request, response and watch event by a random part of its latency, up to this
	// fraction. With 1, a request of 1 ms takes between 1 and 2 ms. The default is 0.
	Jitter float64
}

// Limits stop a run that does not converge.
type Limits struct {
	// Steps is how many steps (requests served, watch events delivered, ...) a run may take. The
	// default is 20,000, or 60 for each second of the run if that is more, because some controllers
	// poll all their objects every few seconds.
	Steps int
	// PerKey is how many requests with the same Point.Name may be granted in one second; default
	// 300. A get may repeat three times as often. PerKey also limits how often a process may
	// dequeue one key in a second in which it makes no request.
	PerKey int
	// Notes is how many log lines and queue operations the trace keeps, of which a fifth may fall
	// in one second; default 500,000. A long log line counts once for each kilobyte.
	Notes int
	// Bytes is how large the objects that the steps write may be together, as JSON; default 64 MiB.
	Bytes int
}

func (c *Config) setDefaults() {
	latency, limits := &c.Latency, &c.Limits
	latency.Request = cmp.Or(latency.Request, time.Millisecond)
	latency.Deliver = cmp.Or(latency.Deliver, 2*time.Millisecond)
	latency.Call = cmp.Or(latency.Call, time.Millisecond)
	limits.Steps = cmp.Or(limits.Steps, max(20_000, 60*int(c.End/time.Second)))
	limits.PerKey = cmp.Or(limits.PerKey, 300)
	limits.Notes = cmp.Or(limits.Notes, 500_000)
	limits.Bytes = cmp.Or(limits.Bytes, defaultBytes)
}
