package record

import (
	"encoding/json"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// A Record is the timeline of one run. All indices refer to the record's own lists.
type Record struct {
	End   float64 `json:"end"`
	Lanes []Lane  `json:"lanes"`
	// Steps are in the order in which the engine executed them. The other lists are ordered by
	// start time.
	Steps    []Step    `json:"steps"`
	Notes    []Note    `json:"notes"`
	Attempts []Attempt `json:"attempts"`
	Links    []Link    `json:"links"`
	Keys     []Key     `json:"keys"`
	Checks   []Check   `json:"checks"`
	Values   []Values  `json:"values"`
	// Blobs holds each distinct object revision and JSON request or response body once. The data of Secrets is hidden.
	Blobs []json.RawMessage `json:"blobs"`
	// Tester is the process that stands for the test in the run of a suite. It is empty for a scenario.
	Tester string `json:"tester,omitempty"`
}

// The values of Lane.Sort.
const (
	LaneStore    = "store"    // the API server's writes of one kind
	LaneRequests = "requests" // the requests and calls of a process
	LaneInformer = "informer" // the watch events of one kind that a process receives
	LaneQueue    = "queue"    // the reconcile attempts of one work queue
	LaneLog      = "log"      // the logs of a process
)

// A Lane is one row of the timeline. The lanes of one process are adjacent.
type Lane struct {
	Process string `json:"process"` // empty for the API server
	Sort    string `json:"sort"`
	Name    string `json:"name,omitempty"` // the name of a kind or a queue
}

// A Step is one request, watch delivery or other action that the engine executed.
type Step struct {
	At      float64  `json:"at"`
	Raised  float64  `json:"raised"` // when the step became pending; for a watch delivery, when the API server committed the change
	Lane    int      `json:"lane"`
	Process string   `json:"process"`
	Verb    string   `json:"verb"`
	Kind    string   `json:"kind,omitempty"`
	Object  string   `json:"object,omitempty"`
	Detail  string   `json:"detail,omitempty"`
	N       int      `json:"n"`
	Outcome string   `json:"outcome"`
	Failed  bool     `json:"failed,omitempty"`
	Version uint64   `json:"version,omitempty"`
	Changes []Change `json:"changes,omitempty"`
	// State is the index in Blobs of the object that was delivered or read, or -1.
	State int `json:"state"`
	// Exchange is set if the run recorded requests and responses.
	Exchange *Exchange `json:"exchange,omitempty"`
	// Fault describes the fault that was injected at the step. Held reports whether the scenario
	// delays or pauses the informer that receives this watch event.
	Fault string `json:"fault,omitempty"`
	Held  bool   `json:"held,omitempty"`
	// Worker is that of the Attempt that sent the request.
	Worker string `json:"worker,omitempty"`

	// Only the run of a suite has the remaining fields. Name is the step's decision point within its test.
	Name string `json:"name,omitempty"`
	// Race describes a step that is one of the operations that race.
	Race string `json:"race,omitempty"`
	// Remark names the test that begins, or counts the repetitions that are left out.
	Remark string `json:"remark,omitempty"`
	// Local reports that the step does not reach the API server, like a read from a cache.
	Local bool `json:"local,omitempty"`
}

// A Change is one write. Before and After are blob indices, or -1.
type Change struct {
	Type    string `json:"type"`
	Kind    string `json:"kind"`
	Key     string `json:"key"`
	Lane    int    `json:"lane"`
	Version uint64 `json:"version"`
	Before  int    `json:"before"`
	After   int    `json:"after"`
}

// An Exchange is a request or call and its response. Body and Answer are blob indices, or -1 if the
// body is absent or not stored as JSON.
type Exchange struct {
	Method string   `json:"method,omitempty"`
	Path   string   `json:"path,omitempty"`
	Args   []string `json:"args,omitempty"`
	// Code is the call stack in the controller's code, innermost frame first.
	Code   []string `json:"code,omitempty"`
	Body   int      `json:"body"`
	Answer int      `json:"answer"`
	// Text is the start of a response that is not stored as JSON. Cut is the number of bytes
	// omitted.
	Text string `json:"text,omitempty"`
	Cut  int    `json:"cut,omitempty"`
}

// A Note is a log line or a queue operation of a process, between two steps.
type Note struct {
	At      float64 `json:"at"`
	After   int     `json:"after"` // the number of steps before this log line or queue operation
	Lane    int     `json:"lane"`
	Process string  `json:"process"`
	Source  string  `json:"source"`
	Op      string  `json:"op"`
	Key     string  `json:"key,omitempty"`
	Text    string  `json:"text,omitempty"`
	// Worker is that of the Attempt that logged the line.
	Worker string `json:"worker,omitempty"`
}

// The values of Attempt.Result.
const (
	Done     = "done"     // not requeued; only a watch event will enqueue the key again
	Retry    = "retry"    // requeued with rate limiting
	Later    = "later"    // requeued after a delay that the handler chose
	Again    = "again"    // enqueued again while it was being processed
	Running  = "running"  // still in progress when the run ended
	Finished = "finished" // the key's last attempt, unless it is Dropped
	Dropped  = "dropped"  // the key's last attempt, if a failed check blames the key
)

// An Attempt is one reconcile of a key, from the queue's Get to its Done.
type Attempt struct {
	Key    int     `json:"key"`
	Number int     `json:"number"` // counts from 1
	From   float64 `json:"from"`
	To     float64 `json:"to"`
	Result string  `json:"result"`
	// Delay is the back-off before the attempt, and Cap is the largest possible back-off. Both are
	// 0 unless the attempt is a retry.
	Delay float64 `json:"delay,omitempty"`
	Cap   float64 `json:"cap,omitempty"`
	// The steps between Get and Done are the half-open range [FirstStep, LastStep).
	FirstStep int `json:"firstStep"`
	LastStep  int `json:"lastStep"`
	// Worker tells the attempt's own steps and log lines from those of concurrent attempts.
	Worker string `json:"worker,omitempty"`
}

// A Key is one key of one work queue.
type Key struct {
	Process string `json:"process"`
	Queue   string `json:"queue"`
	Name    string `json:"name"`
	Lane    int    `json:"lane"`
	Fate    string `json:"fate"`
	Dropped bool   `json:"dropped,omitempty"`
	// Missed lists the deliveries, as step indices, that came after the last attempt of a dropped
	// key and enqueued nothing. The first one should have enqueued the key.
	Missed []int `json:"missed,omitempty"`
}

// The values of Link.Sort.
const (
	LinkWrite = "write" // from a write to the step that delivers it
	LinkWake  = "wake"  // from a delivery to the attempt that it triggered
)

// A Link connects a cause to its effect. From is a step. To is a step for LinkWrite, and an attempt
// for LinkWake.
type Link struct {
	Sort string `json:"sort"`
	From int    `json:"from"`
	To   int    `json:"to"`
}

// A Check is the outcome of one check.
type Check struct {
	Name    string  `json:"name"`
	OK      bool    `json:"ok"`
	At      float64 `json:"at"`
	Message string  `json:"message"`
	File    string  `json:"file,omitempty"`
	Line    int     `json:"line,omitempty"`
}

// Values holds the object fields that a check's condition reads, with their values from the given
// step on. A record has an entry only for steps at which they change. Step is -1 for the start of
// the run.
type Values struct {
	Step  int      `json:"step"`
	Check string   `json:"check"`
	Holds bool     `json:"holds"`
	Reads []string `json:"reads"` // one text for each field read, such as `port("vm.default").options = absent`
}

// A Source is the input from which a record is built.
type Source struct {
	Trace  *engine.Trace
	Checks []check.Result
	// Unconverged reports that an expected state was never reached. Only then does a key that a
	// failed check blames count as dropped.
	Unconverged bool
	Limiters    []check.Limiter
	// Schedule lists the faults of the run.
	Schedule []engine.Fault
	// Slowed lists the informers whose watch events the scenario delays or pauses.
	Slowed []Informer
	// Conditions are the expressions of the checks.
	Conditions []Condition
}

// An Informer identifies one process's watch of one kind. If Object is set, it covers only that
// object's events.
type Informer struct{ Process, Kind, Object string }

func (i Informer) covers(p engine.Point) bool {
	return i.Process == p.Process && i.Kind == p.Kind && (i.Object == "" || i.Object == p.Object)
}

// A Condition is the expression of one check.
type Condition struct {
	Check   string
	Program *expr.Program
}

// micros converts a virtual time to microseconds, the unit of records.
func micros(d time.Duration) float64 { return float64(d) / float64(time.Microsecond) }
