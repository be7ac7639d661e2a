package event

import (
	"time"

	"go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Delete deletes one object by name, or all objects that match a selector. Selectors are useful
// because generated names depend on the seed.
type Delete struct {
	Kind, Name  string // Name is "namespace/name" or "name"; empty with Selector
	Selector    string // a label selector: "app=web"
	GracePeriod *time.Duration
	// Propagation is Background, Foreground, Orphan, or empty for the server's default. Foreground
	// and Orphan need the garbage collector.
	Propagation string
}

var _ = syntax.Add[Delete](Words, syntax.Word{
	Name:  "delete",
	About: "Deletes one object, or all objects that match a label selector.",
	Example: `at: 8s
delete:
  kind: Pod
  name: default/web
  gracePeriod: 0s`,
})

// Fields implements syntax.Part.
func (d *Delete) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mapping("delete", "the objects to delete and the delete options", syntax.Mapping{What: "the deletion", Fields: syntax.Fields{
		r.Kind("kind", "the kind of the objects", &d.Kind).Needed(),
		r.APIVersion(),
		r.Key("name", "the object", &d.Name, &d.Kind),
		r.Selector("selector", "all objects with these labels, for generated names; at least one must match", &d.Selector),
		syntax.Optional(&d.GracePeriod, func(period *time.Duration) syntax.Field {
			return r.Duration("gracePeriod", "whole seconds; defaults to the pod's own grace period", period, 0).Then(func(n *yaml.Node) {
				if *period%time.Second != 0 {
					r.Errorf(r.Pos(n), "gracePeriod: expected whole seconds, found %s", n.Value)
				}
			})
		}),
		r.OneOf("propagation", "the propagation policy; Foreground and Orphan need the garbage collector", &d.Propagation, "Background", "Foreground", "Orphan"),
	}, Rules: []syntax.Rule{syntax.ExactlyOne("which objects to delete", "name", "selector")}})}
}

// Point implements Action.
func (d *Delete) Point(string) engine.Point {
	return engine.Point{Verb: "delete", Kind: d.Kind, Object: d.Name, Detail: d.Selector}
}

// Do implements Action.
func (d *Delete) Do(w World) error {
	var opts metav1.DeleteOptions
	if d.GracePeriod != nil {
		opts.GracePeriodSeconds = new(int64(d.GracePeriod.Seconds()))
	}
	if d.Propagation != "" {
		opts.PropagationPolicy = new(metav1.DeletionPropagation(d.Propagation))
	}
	return each(w, d.Kind, d.Name, d.Selector, func(ref engine.Ref) error { return w.Delete(ref, opts) })
}
