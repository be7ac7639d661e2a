package engine

import (
	"encoding/binary"
	"time"
)

// A Step is one entry of the trace: a request, watch delivery or other decision that the engine
// executed.
type Step struct {
	Point Point
	// Raised is when the request arrived, the event was committed or the timer was set. At is when
	// the engine executed the step. Both count from the start of the run.
	Raised, At time.Duration
	// Outcome is "200", "409 Conflict", "delivered", "ok" or an error's text. It is part of the run
	// hash. Use Status and Class to interpret it.
	Outcome string
	// Version is the resourceVersion written, read or delivered; 0 if none.
	Version uint64
	// Changes are the writes that this step committed, in order.
	Changes []Change
	// Revision is the object delivered by a VerbDeliver step; nil otherwise.
	Revision Revision
	// Exchange holds the request and response. It is nil unless Config.Exchanges is set.
	Exchange *Exchange
	// Denial is set if RBAC rejected the step's request.
	Denial *Denial
	// Query is the query of a list request, which holds its selectors.
	Query string
	// Invalid holds what is wrong with each field, if the API server rejected the step's object as invalid.
	Invalid map[string]string
	// Worker is the reconcile that sent the request or call, as in protocol.Arrival.
	Worker string
}

// appendHashed appends the bytes of a step that enter the run hash: its time, point, outcome and
// resourceVersion. Nothing that depends on the host may be included.
func (s *Step) appendHashed(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, uint64(s.At))
	return binary.LittleEndian.AppendUint64(s.Identity(b), s.Version)
}

// Identity appends an encoding of the step's point and outcome to b. It ignores the step's time.
func (s *Step) Identity(b []byte) []byte {
	for _, t := range [...]string{s.Point.Process, s.Point.Verb, s.Point.Kind, s.Point.Object, s.Point.Detail, s.Outcome} {
		b = append(append(b, t...), 0xff) // the separator distinguishes "a","b" from "ab",""
	}
	return binary.LittleEndian.AppendUint64(b, uint64(s.Point.N))
}

// An Exchange is the content of a request or call, and of its response. The bytes are shared and
// must not be modified.
type Exchange struct {
	Method, Path string   // set for an HTTP request; the path includes the query
	Args         []string // the arguments of a call to an external system
	Callers      []string // the call stack in the program's own code, innermost first
	Body, Answer []byte
}

// A Note is a queue operation or log line that a process reported between two steps. Notes help to
// explain a run, and are not part of its hash.
type Note struct {
	At      time.Duration
	Process string
	Source  string // a queue's name, or "log"
	Op      string // a queue's operation (protocol.QueueAdd, ...), or a log level ("info", "warning", "error")
	Key     string // the queue key
	Text    string // log message; error text; delay of add-after
	// After is the number of steps in the trace before this log line or queue operation.
	After int
	// Callers is the call stack in the program's own code, innermost first.
	Callers []string
	// Worker is the reconcile that logged the line or used the queue, as in protocol.Arrival.
	Worker string
}

// Ran lists the source positions of the functions under test that ran between two steps, each once,
// in the order of their first call. Only programs built with tracing report them.
type Ran struct {
	Process   string // empty if several processes share the code
	At        time.Duration
	After     int // the number of steps in the trace before these functions ran
	Functions []string
	// Path lists the waypoints that the code passed in that time, each once, in order.
	Path []*Waypoint
}

// A Trace is the complete record of a run.
type Trace struct {
	// Given holds the writes before the first step, which create the run's initial objects.
	Given []Change
	Steps []Step
	Notes []Note
	Ran   []Ran // the functions that ran between steps; nil unless Config.Exchanges is set
	// Recovered holds the panics that a library recovered: Text is the value, and Callers the stack.
	Recovered []Note
	// MissingCapabilities holds what the binary of each started Process was built without: Text is the capability's name.
	MissingCapabilities []Note
	// Hash covers time, point, outcome and resourceVersion of every step.
	Hash uint64
	// End is the virtual time at which the run ended.
	End time.Duration
	// Matches holds, for each Fault.Point that is a pattern, the decisions that matched, up to the one with its number.
	Matches map[string][]Point
}
