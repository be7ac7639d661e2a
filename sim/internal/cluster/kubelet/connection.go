package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A connection is the state of one node's connection to the API server.
type connection struct {
	cut         bool // the connection was cut through SetConnected
	unreachable bool // the Node's Ready condition is Unknown
	// offline is set while the kubelet neither sees nor reports changes of pods. Containers keep
	// running.
	offline bool
}

// A backlog holds the status changes of a pod that wait for its node to reconnect.
type backlog struct {
	changes []change
	done    []func(error)
}

// SetConnected cuts or restores a node's connection to the API server. The node's kubelet is also
// offline while the Node's Ready condition is Unknown.
func (k *Kubelet) SetConnected(node string, connected bool) {
	c := k.connections[node]
	c.cut = !connected
	k.setConnection(node, c)
}

// syncConnection derives from a Node's status whether its kubelet is reachable. A kubelet reports
// Ready as True or False; only the node lifecycle controller writes Unknown.
func (k *Kubelet) syncConnection(node engine.Revision) {
	ready := fakekit.Condition(node.Content(), string(corev1.NodeReady))
	c := k.connections[node.Ref().Name]
	c.unreachable = fakekit.String(ready, "status") == string(corev1.ConditionUnknown)
	k.setConnection(node.Ref().Name, c)
}

// setConnection takes a node offline at once. Reconnecting is deferred to a separate simulation
// step, because this method runs during a write of the API server.
func (k *Kubelet) setConnection(node string, c connection) {
	was := k.connections[node]
	c.offline = c.offline || c.down()
	k.connections[node] = c
	if was.down() && !c.down() {
		k.Timer(engine.Ref{Kind: fakekit.KindNode, Name: node}, "reconnected", 0, func() { k.reconnect(node) })
	}
}

func (c connection) down() bool { return c.cut || c.unreachable }

// reconnect reports what happened to a node's pods while it was offline, and processes their
// current revisions.
func (k *Kubelet) reconnect(node string) {
	if k.connections[node].down() {
		return // the node went offline again before this step ran
	}
	delete(k.connections, node)
	for _, pod := range k.pods.List() {
		if pod.NodeName != node {
			continue
		}
		if w := k.workers[pod.Key()]; w != nil && !pod.Final() { // a final phase never changes
			w.sendBacklog()
		}
		k.updatePod(pod)
	}
}

func (w *worker) offline() bool { return w.k.connections[w.pod.NodeName].offline }

// unlessOffline wraps a status change so that it is kept until the node reconnects, if the node
// goes offline before the write is executed.
func (w *worker) unlessOffline(c change) change {
	return func(content map[string]any, now time.Time) bool {
		if w.offline() {
			w.backlog.changes = append(w.backlog.changes, c)
			return false
		}
		return c(content, now)
	}
}

// sendBacklog writes the status changes that accumulated while the node was offline as one status,
// since a real kubelet sends only its latest.
func (w *worker) sendBacklog() {
	b := w.backlog
	w.backlog = backlog{}
	// Restore the Ready condition here for a pod that a scenario defined as Ready without
	// ContainersReady, because syncReady ignores such a pod.
	if seen := w.pod.Content(); len(b.changes) == 0 && w.runs() && fakekit.Condition(seen, "ContainersReady") == nil &&
		fakekit.String(fakekit.Condition(seen, "Ready"), "status") == "True" {
		b.changes = []change{setReady}
	}
	if len(b.changes) == 0 {
		return
	}
	w.send(func(content map[string]any, now time.Time) (changed bool) {
		for _, c := range b.changes {
			changed = c(content, now) || changed
		}
		return changed
	}, func(err error) {
		for _, done := range b.done {
			done(err)
		}
	})
}
