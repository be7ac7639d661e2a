package event

import (
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// LoseNode cuts a node off from the API server.
type LoseNode struct{ Node string }

var _ = syntax.Add[LoseNode](Words, syntax.Word{
	Name: "loseNode",
	About: "Cuts a node off from the API server until recoverNode. Its kubelet is silent at once, and the Node's conditions become Unknown " +
		"50 s later. Its pods then become unready, and after their eviction they stay Terminating.",
	Example: `at: 10s
loseNode: node-a`,
})

// monitorGracePeriod is how long kube-controller-manager waits for a node's heartbeat.
const monitorGracePeriod = 50 * time.Second

var errRecovered = errors.New("skipped: the node was recovered in time")

// Fields implements syntax.Part.
func (l *LoseNode) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Node("loseNode", "the node", &l.Node)}
}

// Point implements Action.
func (l *LoseNode) Point(string) engine.Point {
	return engine.Point{Verb: "lose", Kind: "Node", Object: l.Node}
}

// Do implements Action.
func (l *LoseNode) Do(world World) error {
	w, err := extended[nodeWorld](world)
	if err != nil {
		return err
	}
	if w.Object("Node", l.Node) == nil {
		return fmt.Errorf("the node %s does not exist", l.Node)
	}
	w.SetConnected(l.Node, false)
	// The step is attributed to node-lifecycle-controller, as in a real cluster, even if the
	// scenario does not simulate that controller.
	timeout := engine.Point{Process: "node-lifecycle-controller", Verb: engine.VerbTimer, Kind: "Node", Object: l.Node, Detail: "no heartbeat"}
	w.After(timeout, monitorGracePeriod, func() error {
		if w.DisconnectedFor(l.Node) < monitorGracePeriod {
			return errRecovered
		}
		return markUnreachable(w, l.Node)
	})
	return nil
}

// markUnreachable sets the kubelet's conditions to Unknown, as the node lifecycle controller does.
func markUnreachable(w nodeWorld, node string) error {
	object := w.Object("Node", node)
	var changes []condition
	for _, healthy := range kubenode.HealthyConditions() {
		unknown := condition{"type": healthy.(condition)["type"], "status": "Unknown", "reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status."}
		switch old := conditionOf(object, unknown); {
		case old == nil:
			unknown["reason"], unknown["message"] = "NodeStatusNeverUpdated", "Kubelet never posted node status."
			unknown["lastHeartbeatTime"], _, _ = unstructured.NestedFieldNoCopy(object, "metadata", "creationTimestamp")
		case old["status"] == "Unknown":
			continue
		}
		changes = append(changes, unknown)
	}
	return patchConditions(w, node, changes)
}
