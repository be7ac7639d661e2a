package fault

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Repeat runs a timeline event a second time after this delay.
type Repeat time.Duration

var _ = register[Repeat](syntax.Word{
	Name:  "repeat",
	About: "Runs a timeline event a second time after the given delay. If the repetition fails, that does not fail the run.",
	Example: `point: "user: delete Pod default/web #1"
repeat: 1s`,
}, Search{
	Order: 6,
	Means: "a user or script that repeats an action",
	Try: func(m Moment) []engine.Effect {
		// Repeat the timeline event once while the controller is still handling the original, and
		// once after convergence.
		return only(m.Process == engine.User && m.Verb != "mark", Repeat(time.Second), Repeat(time.Minute))
	},
})

// Fields implements syntax.Part.
func (a *Repeat) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Duration("repeat", "the delay before the timeline event is repeated", (*time.Duration)(a), 1)}
}

// Apply implements engine.Effect.
func (a Repeat) Apply(d *engine.Decision) engine.Outcome {
	d.Repeat(a.Lasts())
	return d.Run()
}

// Lasts returns how much the fault can extend a run.
func (a Repeat) Lasts() time.Duration { return time.Duration(a) }

// Text implements Effect.
func (a Repeat) Text() string { return "happens again " + syntax.ShortDuration(a.Lasts()) + " later" }
