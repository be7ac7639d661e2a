package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Mark is a timeline event without effect. It names a point in time, so that checks and other
// events can refer to it.
type Mark struct{ Mark bool }

var _ = syntax.Add[Mark](Words, syntax.Word{
	Name:  "mark",
	About: "Does nothing. It gives a name to an instant, so that checks and other events can refer to it.",
	Example: `name: pod-bound
when: pod("default/web").spec.nodeName != ""
mark: true`,
})

// Fields implements syntax.Part.
func (m *Mark) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.True("mark", "always true", &m.Mark)}
}

// Rules implements syntax.Ruled. A mark must have a name.
func (m *Mark) Rules(r *syntax.Reader) []syntax.Rule {
	return []syntax.Rule{syntax.Also(func(f *syntax.Found) {
		_, named := f.At("name")
		if at, ok := f.At("mark"); ok && !named {
			r.Errorf(at, "a mark needs a name, so that checks and events can refer to it")
		}
	})}
}

// Point implements Action.
func (m *Mark) Point(name string) engine.Point { return engine.Point{Verb: "mark", Object: name} }

// Do does nothing.
func (m *Mark) Do(World) error { return nil }
