package event

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// RecoverNode reconnects a node that LoseNode cut off from the API server.
type RecoverNode struct{ Node string }

var _ = syntax.Add[RecoverNode](Words, syntax.Word{
	Name: "recoverNode",
	About: "Reconnects a lost node. Its kubelet reports the node as ready, reports the current state of its pods, " +
		"and finishes their deletion.",
	Example: `at: 10m
recoverNode: node-a`,
})

// Fields implements syntax.Part.
func (e *RecoverNode) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Node("recoverNode", "the node", &e.Node)}
}

// Point implements Action.
func (e *RecoverNode) Point(string) engine.Point {
	return engine.Point{Verb: "recover", Kind: "Node", Object: e.Node}
}

// Do implements Action. It changes nothing for a node that is connected.
func (e *RecoverNode) Do(world World) error {
	w, err := extended[nodeWorld](world)
	if err != nil {
		return err
	}
	node := w.Object("Node", e.Node)
	if node == nil {
		return fmt.Errorf("the node %s does not exist", e.Node)
	}
	w.SetConnected(e.Node, true)
	var changes []condition
	for _, c := range kubenode.HealthyConditions() {
		if healthy := c.(condition); conditionOf(node, healthy)["status"] == "Unknown" {
			healthy["lastHeartbeatTime"] = timestamp(w)
			changes = append(changes, healthy)
		}
	}
	if changes == nil {
		return nil
	}
	return patchConditions(w, e.Node, changes)
}
