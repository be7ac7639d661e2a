package instance

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// nodeTimeout is how long a node's virt-handler may go without a heartbeat. nodeRecheck is how
// often the node is checked after that (kubevirt.md#phases-of-a-vmi).
const (
	nodeTimeout = 5 * time.Minute
	nodeRecheck = time.Minute
)

// A lostNode is a node that is not ready or was deleted. Its virt-handler is assumed to have sent
// no heartbeat since then.
type lostNode struct {
	since  time.Duration
	cancel func() // cancels the next check; nil if none is scheduled
}

// watchNode tracks nodes that stop being ready. Heartbeats of ready nodes have no effect, so they
// are not simulated.
func (c *Controller) watchNode(ev fakekit.Event[corev1.Node]) {
	lost := c.lost[ev.Key]
	switch {
	case ev.New != nil && ready(ev.New) && lost != nil:
		if lost.cancel != nil {
			lost.cancel()
		}
		delete(c.lost, ev.Key)
	case (ev.New == nil || !ready(ev.New)) && lost == nil:
		c.lost[ev.Key] = &lostNode{since: c.Gate.Elapsed()}
		c.scheduleNodeCheck(ev.Key)
	}
}

// scheduleNodeCheck schedules the next check of a lost node. It is called only when the node is
// lost and when one of its pods changes, because checks in between would find nothing new.
func (c *Controller) scheduleNodeCheck(node string) {
	lost := c.lost[node]
	if lost == nil || lost.cancel != nil {
		return
	}
	silent := c.Gate.Elapsed() - lost.since
	wait := nodeTimeout - silent
	if silent >= nodeTimeout {
		wait = nodeRecheck - silent%nodeRecheck
	}
	lost.cancel = c.Timer(engine.Ref{Kind: fakekit.KindNode, Name: node}, "node unresponsive for "+nodeTimeout.String(), wait, func() {
		lost.cancel = nil
		c.failStuck(node)
	})
}

// ready reports whether a node is ready. A node without a Ready condition counts as ready.
func ready(node *corev1.Node) bool {
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return true
}

// failStuck fails the VMIs on a lost node that have no live pod there.
func (c *Controller) failStuck(node string) {
	var writes []fakekit.Write
	for _, vmi := range c.VMIs.List() {
		if vmi.NodeName != node || vmi.Final() || c.hasLivePod(vmi) {
			continue
		}
		ops := append(fakekit.Replace("/status/phase", vmi.Phase, facts.PhaseFailed),
			fakekit.Replace("/status/reason", fakekit.Field(vmi.Content(), "status", "reason"), "NodeUnresponsive")...)
		w := c.PatchJSON(vmi.Ref, ops, "")
		w.Continue = true
		writes = append(writes, w)
	}
	c.Run(writes, nil)
}

func (c *Controller) hasLivePod(vmi *facts.VMI) bool {
	for _, pod := range c.PodsOf(vmi) {
		if pod.NodeName == vmi.NodeName && !pod.Down() {
			return true
		}
	}
	return false
}
