package event

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// JoinNode registers a new node, which is ready at once.
type JoinNode struct {
	Node   string
	Labels map[string]string // node labels in addition to those that the kubelet sets
}

var _ = syntax.Add[JoinNode](Words, syntax.Word{
	Name:  "joinNode",
	About: "Adds a ready node that is like the nodes of a working cluster, but is in no zone unless its labels name one.",
	Example: `at: 10s
joinNode: {name: node-d, labels: {topology.kubernetes.io/zone: zone-a}}`,
})

// Fields implements syntax.Part.
func (j *JoinNode) Fields(r *syntax.Reader) syntax.Fields {
	declare := func(n syntax.Name) {
		// The name is also the value of the label kubernetes.io/hostname.
		if problems := slices.Concat(validation.IsDNS1123Subdomain(n.Text), validation.IsValidLabelValue(n.Text)); n.Text != "" && len(problems) > 0 {
			r.Errorf(n.Pos, "joinNode: expected a node name such as node-d, found %q: %s", n.Text, problems[0])
		}
		r.Nodes.Add(n)
	}
	labels := r.TextsByName("labels", "labels in addition to those that a kubelet sets", &j.Labels).Then(func(n *yaml.Node) {
		if problems := metavalidation.ValidateLabels(j.Labels, field.NewPath("labels")); len(problems) > 0 {
			texts := make([]string, len(problems))
			for i, p := range problems {
				texts[i] = p.Error()
			}
			slices.Sort(texts)
			r.Errorf(r.Pos(n), "%s", strings.Join(texts, "; "))
		}
	})
	const about = "the name of the new node, or its name and labels"
	return syntax.Fields{r.Name("joinNode", about, &j.Node, declare).OrMapping(r.Mapping("joinNode", about, syntax.Mapping{
		What: "the new node", Fields: syntax.Fields{r.Name("name", "the name of the new node", &j.Node, declare).Needed(), labels},
	}))}
}

// Point implements Action.
func (j *JoinNode) Point(string) engine.Point {
	return engine.Point{Verb: "join", Kind: "Node", Object: j.Node}
}

// Do implements Action.
func (j *JoinNode) Do(world World) error {
	w, err := extended[nodeWorld](world)
	if err != nil {
		return err
	}
	if w.Object("Node", j.Node) != nil {
		return fmt.Errorf("the node %s already exists: delete it first, or use recoverNode", j.Node)
	}
	node := kubenode.New(j.Node, freeAddress(w), kubenode.DefaultCapacity, j.Labels)
	conditions := conditionsOf(node)
	for _, c := range conditions {
		c.(condition)["lastHeartbeatTime"], c.(condition)["lastTransitionTime"] = timestamp(w), timestamp(w)
	}
	if err := unstructured.SetNestedSlice(node, conditions, "status", "conditions"); err != nil {
		return err
	}
	if err := w.Apply(node); err != nil {
		return err
	}
	w.SetConnected(j.Node, true) // an earlier node of this name may have been disconnected by loseNode
	return nil
}

// freeAddress returns the first node address that is not in use.
func freeAddress(w World) string {
	used := map[any]bool{}
	for _, node := range w.Objects("Node") {
		addresses, _, _ := unstructured.NestedSlice(node, "status", "addresses")
		for _, a := range addresses {
			used[a.(map[string]any)["address"]] = true
		}
	}
	n := 1
	for used[kubenode.Address(n)] {
		n++
	}
	return kubenode.Address(n)
}
