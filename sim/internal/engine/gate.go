package engine

import (
	"math/rand/v2"
	"time"
)

// An Outcome is the result of an executed step, such as a request or a watch delivery.
type Outcome struct {
	Text    string // "ok", "409 Conflict", ...
	Version uint64 // resourceVersion written, or 0
}

// A Clock provides virtual time to the components that run inside the engine.
type Clock interface {
	// Elapsed returns the time since the start of the run.
	Elapsed() time.Duration
	// Wall returns the current time as the processes' clocks show it.
	Wall() time.Time
}

// A Gate is the engine's interface for the code that runs inside it: the fake cluster components
// and the scenario's timeline. All methods must be called from the engine's goroutine.
type Gate interface {
	Clock
	// After schedules run as a step named p that is due after delay. The engine calls run at most
	// once, and assigns Point.N. The returned function cancels the step.
	After(p Point, delay time.Duration, run func() Outcome) (cancel func())
	// Submit is After with the latency of an API request. Fake cluster components use it for their
	// writes.
	Submit(p Point, run func() Outcome) (cancel func())
	// Feed opens the watch w and calls deliver with each event, in order, as a separate step with
	// the watch latency. Fake cluster components use it to fill their caches.
	Feed(process, kind string, w Watch, deliver func(Event)) (stop func())
	// Rand returns the run's seeded source of randomness.
	Rand() *rand.Rand
	// Note adds a log line or queue operation to the trace, and fills in its At and After fields.
	Note(Note)
	// StartProcess starts a process in the synctest bubble, and StopProcess kills one.
	StartProcess(name string)
	StopProcess(name string)
}
