package protocol

import "time"

// ArrivalKind is the type of an Arrival.
type ArrivalKind string

const (
	// Request is an API request that waits for an answer.
	Request ArrivalKind = "request"
	// Cancel means that the client canceled an earlier request or closed its stream.
	Cancel ArrivalKind = "cancel"
	// Call is a call to an external system that waits for an answer.
	Call ArrivalKind = "call"
	// Note is a log line or queue operation. It needs no answer.
	Note ArrivalKind = "note"
	// Exit means that a process's program returned. Text holds its error, if any.
	Exit ArrivalKind = "exit"
	// Panic means that a process panicked. Text holds the value and the stack.
	Panic ArrivalKind = "panic"
)

// Values of Arrival.Source. SourceLog marks a log line. SourceCode marks a message whose Callers
// list the functions that ran, in any process, since all goroutines were last blocked.
const (
	SourceLog  = "log"
	SourceCode = "code"
)

// An Arrival is one message from a program to the engine, such as a request, a log line or an exit.
// It holds only plain data, so that it can be sent over a pipe.
type Arrival struct {
	Kind    ArrivalKind
	Process string

	// ID identifies a Request or Call, or the one that a Cancel refers to. IDs are assigned from 1
	// in sorted order, so they are the same in every run.
	ID uint64

	// Method, Path, Header and Body describe a Request. Path includes the query. Header holds only
	// the fields that affect the answer, under their canonical names.
	Method string
	Path   string
	Header map[string]string
	Body   []byte

	// Callers are the stack frames in the program's own code that led to a Request, Call or Note,
	// innermost first. It is nil unless Options.Callers is set.
	Callers []string

	// System, Op and Args describe a Call. For a Request to an external system, System is the host.
	System string
	Op     string
	Args   []string

	// Source, Key and Text describe a Note, together with Op. Source is a queue's name or "log",
	// and Key is the queue key. Exit and Panic also use Text.
	Source string
	Key    string
	Text   string

	// Worker names the queue and the key that the sender of a Request, Call or Note is reconciling. The sender is
	// the goroutine that took the key, or a descendant of it. Worker is empty for any other goroutine.
	Worker string
}

// Weight returns how much a log line or queue operation counts toward the limits on them: one, plus
// one for each kilobyte of text.
func Weight(text string) int { return 1 + len(text)>>10 }

// ActionKind is the type of an Action.
type ActionKind string

const (
	// Respond answers a Request or Call in full.
	Respond ActionKind = "respond"
	// Open answers a Request with a header and a body that stays open.
	Open ActionKind = "open"
	// Send appends bytes to an open body.
	Send ActionKind = "send"
	// End closes an open body, with Error as the reader's error if it is set.
	End ActionKind = "end"
	// Fail fails a Request or Call with a transport error.
	Fail ActionKind = "fail"
	// Start starts a process.
	Start ActionKind = "start"
	// Stop kills a process: its context is canceled and its connections break at once.
	Stop ActionKind = "stop"
)

// Refused is the Error of a Fail action that the client sees as ECONNREFUSED.
const Refused = "connection refused"

// An Action is one instruction from the engine, such as to answer a request or to start a process.
type Action struct {
	Kind    ActionKind
	ID      uint64 // the Arrival.ID of the request or call that the action answers
	Status  int    // HTTP status of Respond and Open
	Header  map[string]string
	Body    []byte
	Error   string   // Refused, or any other error text
	Process string   // the process that a Start or Stop applies to
	Program string   // for Start: the program to run; defaults to the process name
	Args    []string // for Start: the program's arguments; a Mode.Variable among them sets the mode of a main function
}

// A Turn is what the engine returns each time that all goroutines are blocked: the actions to carry
// out, and when to call it again.
type Turn struct {
	// Actions are carried out in order. At most one of them may wake a client before all goroutines
	// block again.
	Actions []Action
	// At, if it is in the future, is the time at which Actions are carried out; the programs must
	// do nothing before then. Engines leave it 0. Only the coordinator, which knows the programs'
	// timers, sets it.
	At time.Duration
	// Resume ends a pause of the programs at the time At, as SIGCONT does after SIGSTOP. The timers
	// that would have fired during the pause fire just after At. Only the coordinator sets Resume.
	Resume bool
	// Until is the time since the start of the run at which to call the engine again if nothing
	// arrives earlier.
	Until time.Duration
	// Lookahead, if not 0, is a promise: before Until, the engine does not react to log lines or
	// queue operations, and reacts to a request no sooner than Lookahead after it arrived. Such
	// messages may then be reported late and in batches, with their original times.
	Lookahead time.Duration
	// Done ends the run.
	Done bool
}

// An Engine decides what happens next. Quiesced is called by one goroutine, and only when all other
// goroutines in the bubble are blocked.
type Engine interface {
	// Quiesced receives the virtual time since the start of the run and the programs' messages
	// (requests, log lines, ...) since the last call, sorted and numbered.
	Quiesced(now time.Duration, arrivals []Arrival) Turn
}

// Rank orders simultaneous messages by kind, so that those that explain others, such as log lines,
// come first.
var Rank = map[ArrivalKind]int{Note: 0, Panic: 1, Exit: 2, Cancel: 3, Call: 4, Request: 5}
