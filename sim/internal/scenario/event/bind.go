package event

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Bind binds a pod to a node, as kube-scheduler does.
type Bind struct{ Pod, Node string }

var _ = syntax.Add[Bind](Words, syntax.Word{
	Name:  "bind",
	About: "Binds a pod to a node, as kube-scheduler does.",
	Example: `at: 9s
bind: {pod: default/web, node: node-b}`,
})

// Fields implements syntax.Part.
func (b *Bind) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Mapping("bind", "the pod and the node", syntax.Mapping{What: "the binding", Fields: syntax.Fields{
		r.Key("pod", "the pod", &b.Pod, new("Pod")).Needed(),
		r.Key("node", "the node", &b.Node, new("Node")).Needed(),
	}})}
}

// Point implements Action.
func (b *Bind) Point(string) engine.Point {
	return engine.Point{Verb: "bind", Kind: "Pod", Object: b.Pod, Detail: b.Node}
}

// Do implements Action.
func (b *Bind) Do(w World) error { return w.Bind(engine.ParseKey("Pod", b.Pod), b.Node) }
