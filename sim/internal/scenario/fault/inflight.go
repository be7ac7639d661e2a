package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// InFlight leaves a write in progress at the API server, so that it takes effect although its client
// never learns of it.
type InFlight struct {
	// Client is what happens to the client: TimesOut, Hangs or Dies.
	Client string
	// CommitAfter is how long the server takes to commit the write.
	CommitAfter time.Duration
}

// The values of InFlight.Client.
const (
	TimesOut = "timeout" // the client gets 504
	Hangs    = "hang"    // the client gets no response before the commit, and may give up
	Dies     = "crash"   // the process is killed, and restarts
)

// lateCommit is how long a search leaves a write in flight. It outlasts the first retries and a
// restart.
const lateCommit = 5 * time.Second

// abandonedCommit outlasts the deadlines that clients commonly set, but not kube-apiserver's own.
const abandonedCommit = 30 * time.Second

var _ = register[InFlight](syntax.Word{
	Name: "inFlight",
	About: "The API server commits a write although its client does not learn of it. With timeout, the client gets 504. With hang, it gets " +
		"no response until the commit, and may give up. With crash, its process is killed and restarts after 1s. A write that no client waits for " +
		"is dropped if its object changes before the commit.",
	Example: `point: "web-controller: create Pod default/web #1"
inFlight: timeout
commitAfter: 5s`,
}, Search{
	Order: 14,
	Means: "a write that etcd commits after its client has stopped waiting, as when etcd is slow or elects a leader",
	Try: func(m Moment) []engine.Effect {
		switch {
		case !m.writesObjects() || m.Verb == "deletecollection":
			return nil
		case m.Verb == "create": // only a create can land next to its retry
			return []engine.Effect{InFlight{TimesOut, lateCommit}, InFlight{TimesOut, 0}, InFlight{Dies, lateCommit}, InFlight{Hangs, abandonedCommit}}
		}
		return []engine.Effect{InFlight{TimesOut, 0}, InFlight{TimesOut, lateCommit}}
	},
	round: func(m Moment, i int) int {
		if m.Verb == "create" {
			return 1 + i
		}
		return 3 + 2*i
	},
})

// Fields implements syntax.Part.
func (f *InFlight) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.OneOf("inFlight", "what happens to the client while the API server works on its write", &f.Client, TimesOut, Hangs, Dies),
		r.Duration("commitAfter", "the time until the write is committed; defaults to 0s", &f.CommitAfter, 0),
	}
}

// Apply implements engine.Effect.
func (f InFlight) Apply(d *engine.Decision) engine.Outcome {
	if !d.CommitLater(f.CommitAfter) {
		return d.Run()
	}
	switch f.Client {
	case TimesOut:
		return d.TimeOut()
	case Dies:
		return d.Kill(restart, 0)
	}
	return engine.Outcome{Text: engine.OutcomeInFlight}
}

// Lasts returns how much the fault can extend a run.
func (f InFlight) Lasts() time.Duration {
	if f.Client == Dies {
		return max(f.CommitAfter, restart)
	}
	return f.CommitAfter
}

// Text implements Effect.
func (f InFlight) Text() string {
	executed := "is executed anyway"
	if f.CommitAfter > 0 {
		executed = "is executed " + syntax.ShortDuration(f.CommitAfter) + " later"
	}
	switch f.Client {
	case TimesOut:
		return "times out with 504, but " + executed
	case Dies:
		return "is in flight when its process crashes, and " + executed
	}
	return "hangs at the API server, and " + executed + " even if the client has given up"
}

// Smaller implements smaller.
func (f InFlight) Smaller() []engine.Effect {
	all := only(f.CommitAfter > 0 && f.Client != Hangs, InFlight{f.Client, 0})
	for _, d := range shorter(f.CommitAfter) {
		all = append(all, InFlight{f.Client, d})
	}
	return all
}
