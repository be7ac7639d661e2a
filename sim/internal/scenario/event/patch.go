package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Patch is a JSON merge patch (RFC 7386) of one object.
type Patch struct {
	Kind, Name  string // Name is "namespace/name" or "name"
	Subresource string // "status" or empty
	Merge       map[string]any
}

var _ = syntax.Add[Patch](Words, syntax.Word{
	Name:  "patch",
	About: "Changes an object with a JSON merge patch.",
	Example: `at: 6s
patch:
  kind: Pod
  name: default/web
  subresource: status
  merge: {status: {phase: Failed}}`,
})

// Fields implements syntax.Part.
func (p *Patch) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mapping("patch", "the object and the patch", syntax.Mapping{What: "the patch", Fields: syntax.Fields{
		r.Kind("kind", "the kind of the object", &p.Kind).Needed(),
		r.APIVersion(),
		r.Key("name", "the object", &p.Name, &p.Kind).Needed(),
		r.OneOf("subresource", "the subresource to patch, if the kind has it", &p.Subresource, "status"),
		r.Tree("merge", "the fields to merge into the object; null removes a field", &p.Merge).Needed(),
	}})}
}

// Point implements Action.
func (p *Patch) Point(string) engine.Point {
	return engine.Point{Verb: "patch", Kind: p.Kind, Object: p.Name, Detail: p.Subresource}
}

// Do implements Action.
func (p *Patch) Do(w World) error {
	return w.Patch(engine.ParseKey(p.Kind, p.Name), p.Subresource, p.Merge)
}
