package fault

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Crash kills the process and restarts it with an empty cache.
type Crash struct {
	When    string // Before or After
	Restart time.Duration
	// Stale makes the restarted process list from a kube-apiserver replica that lags by this much,
	// until the replica has caught up.
	Stale time.Duration
}

// Values of Crash.When: the process dies before or just after the request is executed.
const (
	Before = "before"
	After  = "after"
)

// restart is how long a process stays down after a crash that a search injects.
const restart = time.Second

var _ = register[Crash](syntax.Word{
	Name:  "crash",
	About: "The process is killed just before or just after the request or call is executed, and restarts with an empty cache.",
	Example: `point: "web-controller: create Pod default/web #1"
crash: after
restart: 5s`,
}, Search{
	Order: 5,
	Means: "a pod that is killed between two writes: evicted, out of memory, or replaced by a new version",
	Try: func(m Moment) []engine.Effect {
		return only(m.changes(), Crash{When: Before, Restart: restart}, Crash{When: After, Restart: restart})
	},
})

// Fields implements syntax.Part.
func (c *Crash) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.OneOf("crash", "whether the process is killed before or after the request is executed", &c.When, Before, After),
		r.Duration("restart", "the time from the crash to the restart", &c.Restart, 0),
		r.Duration(stale, "how stale the lists of the restarted process are", &c.Stale, 1),
	}
}

// Apply implements engine.Effect.
func (c Crash) Apply(d *engine.Decision) engine.Outcome {
	if c.When == After {
		d.Execute()
	}
	return d.Kill(c.Restart, c.Stale)
}

// Lasts returns how much the fault can extend a run.
func (c Crash) Lasts() time.Duration { return c.Restart + c.Stale }

// Text implements Effect.
func (c Crash) Text() string {
	text := "is executed, and then its process crashes"
	if c.When == Before {
		text = "is not executed, because its process crashes"
	}
	text += fmt.Sprintf(" and restarts %s later", syntax.ShortDuration(c.Restart))
	if c.Stale > 0 {
		text += ", listing state that is " + syntax.ShortDuration(c.Stale) + " old"
	}
	return text
}

// Smaller implements smaller.
func (c Crash) Smaller() []engine.Effect {
	if c.Stale == 0 {
		return nil
	}
	all := []engine.Effect{Crash{When: c.When, Restart: c.Restart}}
	for _, d := range shorter(c.Stale) {
		all = append(all, Crash{c.When, c.Restart, d})
	}
	return all
}
