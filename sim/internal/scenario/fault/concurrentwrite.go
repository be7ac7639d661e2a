package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// ConcurrentWrite lets another client write the object of a request first. The API server then
// decides whether the request conflicts.
type ConcurrentWrite bool

var _ = register[ConcurrentWrite](syntax.Word{
	Name: "concurrentWrite",
	About: "Another client writes the object just before the request is executed. Only the resourceVersion changes, and watches get the " +
		"event. An update, patch or delete that names the previous resourceVersion fails with 409 Conflict; any other succeeds.",
	Example: `point: "web-controller: update Pod default/web #1"
concurrentWrite: true`,
}, Search{
	Order: 13,
	Means: "another client that writes the same object at the same time; the watch event of that write follows",
	Try: func(m Moment) []engine.Effect {
		return only(m.writesObjects() && (m.Verb == "update" || m.Verb == "patch" || m.Verb == "delete"), ConcurrentWrite(true))
	},
	round: func(m Moment, _ int) int {
		if m.Verb == "update" { // most patches and deletes name no resourceVersion
			return 1
		}
		return 3
	},
})

// Fields implements syntax.Part.
func (c *ConcurrentWrite) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("concurrentWrite", "lets another client write the object first", (*bool)(c))}
}

// Apply implements engine.Effect.
func (ConcurrentWrite) Apply(d *engine.Decision) engine.Outcome { return d.WriteFirst() }

// Text implements Effect.
func (ConcurrentWrite) Text() string {
	return "comes just after another client wrote the same object, and conflicts if it names a resourceVersion"
}
