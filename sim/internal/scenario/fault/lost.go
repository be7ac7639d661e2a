package fault

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Lost executes a request but drops its response, so the caller cannot know that it succeeded.
type Lost bool

var _ = register[Lost](syntax.Word{
	Name:  "lost",
	About: "The request or call is executed, but the connection breaks before the response arrives.",
	Example: `point: "web-controller: create Pod default/web #1"
lost: true # the Pod is created, but the response never arrives`,
}, Search{
	Order: 4,
	Means: "a connection that breaks before the response arrives, as when an API server restarts",
	Try:   func(m Moment) []engine.Effect { return only(m.canFail() && m.changes(), Lost(true)) },
})

// Fields implements syntax.Part.
func (l *Lost) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("lost", "drops the response after the request is executed", (*bool)(l))}
}

// Apply implements engine.Effect.
func (Lost) Apply(d *engine.Decision) engine.Outcome {
	if d.HasReply() {
		d.Execute()
	}
	return d.Reset()
}

// Text implements Effect.
func (Lost) Text() string { return "is executed, but its reply is lost" }
