package protocol

import "time"

// A Discoverer is an Engine that answers API discovery requests immediately. The REST mappers of
// client libraries hold a lock during discovery. Without the patched runtime, a goroutine that
// waits for that lock stops virtual time, so a request that was queued for the engine would never
// be answered. Discovery requests that a program makes itself wait like any other request, and can
// be delayed or fail.
type Discoverer interface {
	Engine
	// Discover answers a discovery request. It is called while programs are running, never during
	// Quiesced.
	Discover(*Arrival) Action
}

// A Foreseer is an Engine that knows some of its next actions at the current virtual time before it
// has seen the results of the previous ones. Child processes can then work in parallel, while the
// engine still sees their results in order.
type Foreseer interface {
	Engine
	// Foresee returns the next action for a process for which idle returns true, provided that the
	// action is certain to happen unless the run ends. It returns each action once, and a later
	// Turn still contains it.
	Foresee(idle func(process string) bool) (Action, bool)
}

// A Caller is an Engine whose API server sends requests to the run's programs, as a real one calls
// their webhooks.
type Caller interface {
	Engine
	// Connect gives the engine the function that sends webhook requests. It is called before the
	// first call of Quiesced.
	Connect(Post)
}

// Epoch is the virtual time at which every run starts, so that names derived from the time are the
// same in every run. It is later than the real start of the process, because packages keep
// timestamps in global variables.
var Epoch = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
