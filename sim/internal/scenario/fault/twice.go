package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Twice executes a request twice and returns the second response, as when a proxy retries after a
// broken connection.
type Twice bool

var _ = register[Twice](syntax.Word{
	Name:  "twice",
	About: "The request or call is executed twice, as when a proxy retries it. The process gets the second response.",
	Example: `point: "web-controller: create Pod default/web #1"
twice: true`,
}, Search{Order: 11, Means: "a proxy that retries a request"})

// Fields implements syntax.Part.
func (t *Twice) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("twice", "executes the request twice and returns the second response", (*bool)(t))}
}

// Apply implements engine.Effect.
func (Twice) Apply(d *engine.Decision) engine.Outcome {
	if d.HasReply() {
		d.Execute()
		d.Applied(0)
	}
	return d.Run()
}

// Text implements Effect.
func (Twice) Text() string { return "is executed twice" }
