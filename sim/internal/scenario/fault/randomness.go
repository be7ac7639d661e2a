package fault

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Chance reseeds one source of Go runtime randomness for the whole run.
type Chance struct {
	Of   string
	Draw int
}

var _ = register[Chance](syntax.Word{
	Name: "chance",
	About: "Reseeds one source of Go runtime randomness for the whole run: map iteration order, the choice among ready select cases, or " +
		"goroutine scheduling order. It applies only to controllers that are built from a source tree.",
	Example: `point: "web-controller: start #1"
chance: maps
draw: 2`,
}, Search{
	Order: 12,
	Means: "Go runtime randomness, which can differ in any run of the same program",
	Try: func(m Moment) []engine.Effect {
		var all []engine.Effect
		for draw := 1; draw <= 3; draw++ {
			for _, of := range slices.Sorted(maps.Keys(chances)) {
				all = append(all, Chance{of, draw})
			}
		}
		return only(m.Chance && m.Verb == engine.VerbStart && m.N == 1, all...)
	},
})

// OfMaps is the Chance.Of that changes the order of maps.
const OfMaps = "maps"

// chances lists the sources of randomness, each with its description in a finding.
var chances = map[string]struct {
	purpose int
	text    string
}{
	OfMaps:       {protocol.Maps, "runs with a different map iteration order"},
	"selects":    {protocol.Selects, "runs with different choices among ready select cases"},
	"goroutines": {protocol.Goroutines, "runs with a different goroutine order"},
}

// Fields implements syntax.Part.
func (c *Chance) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{
		r.OneOf("chance", "the source of randomness to reseed", &c.Of, slices.Sorted(maps.Keys(chances))...),
		r.Int("draw", "the seed; each value gives a different order", &c.Draw, 1),
	}
}

// Apply implements engine.Effect. It has nothing to do, because the seeds are set when the run
// starts.
func (c Chance) Apply(d *engine.Decision) engine.Outcome {
	d.Applied(0)
	return d.Run()
}

// Text implements Effect.
func (c Chance) Text() string { return chances[c.Of].text }

// Chances returns the runtime seeds that a schedule selects.
func Chances(all []engine.Fault) (c protocol.Chances) {
	for _, f := range all {
		if e, ok := f.Effect.(Chance); ok {
			c[chances[e.Of].purpose] = uint64(max(e.Draw, 1))
		}
	}
	return c
}
