package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Apply creates or replaces an object, including its status.
type Apply struct{ Object *syntax.Object }

var _ = syntax.Add[Apply](Words, syntax.Word{
	Name:  "apply",
	About: "Creates an object or replaces the existing one, including its status. Like kubectl apply, it keeps the labels, annotations, finalizers and owners that others have added. A stated list of finalizers or owners replaces the existing list. With given.operator, {sample: KIND} or {sample: FILE} stands for a sample of the repository, and further fields are merged over that sample.",
	Example: `at: 7s
apply:
  apiVersion: v1
  kind: Pod
  metadata: {namespace: default, name: bystander}`,
})

// Fields implements syntax.Part.
func (a *Apply) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Object("apply", "the object", &a.Object)}
}

// Point implements Action.
func (a *Apply) Point(string) engine.Point {
	return engine.Point{Verb: "apply", Kind: a.Object.Kind, Object: a.Object.Key()}
}

// Do implements Action.
func (a *Apply) Do(w World) error { return w.Apply(a.Object.Content) }
