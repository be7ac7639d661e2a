package scenario

import "github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"

// A Neighbour stands in for a controller that does not run, and that acts on every object of one kind.
type Neighbour struct {
	Kind string
	// APIVersion tells kinds of the same name apart. It may be "".
	APIVersion string
	Pos        syntax.Pos
	// Status holds the status fields that the neighbour writes after each change of an object's spec, such as the address
	// of a load balancer. Status is nil if the neighbour removes a finalizer instead.
	Status map[string]any
	// RemovesFinalizer is the finalizer that the neighbour removes from an object that is being deleted, or "".
	RemovesFinalizer string
}

func (d *document) neighbours(to *[]Neighbour) syntax.Field {
	return syntax.List(d.Reader, "neighbours", "fakes of other programs' controllers, which set a status or remove a finalizer", to, func(n *Neighbour) syntax.Mapping {
		return syntax.Mapping{What: "the neighbour", At: &n.Pos, Fields: syntax.Fields{
			d.Text("kind", "the kind whose objects it acts on", &n.Kind).Needed(),
			d.Text("apiVersion", "the kind's group and version, if several groups have the kind", &n.APIVersion),
			d.Tree("status", "the status fields that it sets on each new generation of an object", &n.Status),
			d.Text("removesFinalizer", "the finalizer that it removes from an object that is being deleted", &n.RemovesFinalizer),
		}, Rules: []syntax.Rule{syntax.ExactlyOne("what it does", "status", "removesFinalizer")}}
	}).Explained(
		`A neighbour reacts after 2s, in the process neighbour. A field observedGeneration in the status or in one of its conditions gets the object's generation. For anything more, use stages.`,
		`given:
  neighbours:
    - {kind: Service, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}
    - {kind: ConfigMap, removesFinalizer: backup.example/copy}`)
}
