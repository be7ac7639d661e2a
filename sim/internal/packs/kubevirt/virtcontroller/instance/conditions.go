package instance

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

// Condition types of a VMI.
const (
	conditionReady        = "Ready"
	conditionPodScheduled = "PodScheduled"
	conditionSynchronized = "Synchronized"
)

// syncReady derives the VMI's Ready condition from its pod (kubevirt.md#conditions).
func (p *reconciliation) syncReady(content map[string]any) {
	set := func(reason, message string) {
		fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), conditionReady, "False", reason, message))
	}
	switch {
	case p.pod == nil:
		set("PodNotExists", "virt-launcher pod has not yet been scheduled")
	case p.pod.Down() || p.pod.Deleting:
		set("PodTerminating", "virt-launcher pod is terminating")
	case p.vmi.Phase != facts.PhaseRunning:
		set("GuestNotRunning", "Guest VM is not reported as running")
	default:
		ready := fakekit.Condition(p.pod.Content(), conditionReady)
		if ready == nil {
			set("PodConditionMissing", "virt-launcher pod is missing the Ready condition")
			return
		}
		ready = maps.Clone(ready)
		delete(ready, "observedGeneration") // a VMI's conditions have no such field
		fakekit.UpdateCondition(content, ready)
	}
}

// syncPodScheduled copies the pod's PodScheduled condition to the VMI while it is False. An
// existing copy is not refreshed, and is removed once the pod is scheduled.
func (p *reconciliation) syncPodScheduled(content map[string]any) {
	scheduled := fakekit.Condition(p.pod.Content(), conditionPodScheduled)
	if fakekit.String(scheduled, "status") != "False" {
		fakekit.RemoveCondition(content, conditionPodScheduled)
		return
	}
	if fakekit.Condition(content, conditionPodScheduled) == nil {
		c := maps.Clone(scheduled)
		delete(c, "observedGeneration") // VMI conditions do not have this field
		fakekit.UpdateCondition(content, c)
	}
}

// syncSynchronized reports a sync failure in the Synchronized condition. It leaves the condition
// unchanged while the reason stays the same.
func (p *reconciliation) syncSynchronized(content map[string]any, failure *syncError) {
	old := fakekit.Condition(content, conditionSynchronized)
	isFalse := fakekit.String(old, "status") == "False"
	switch {
	case failure == nil && isFalse:
		fakekit.RemoveCondition(content, conditionSynchronized)
	case failure != nil && !(isFalse && fakekit.String(old, "reason") == failure.reason):
		fakekit.RemoveCondition(content, conditionSynchronized)
		fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), conditionSynchronized, "False", failure.reason, failure.Error()))
	}
}

// gateClosed reports whether a pod is still waiting for its readiness gate.
func gateClosed(p *facts.Pod) bool {
	if p.Final() || p.Deleting {
		return false
	}
	for _, gate := range fakekit.Items(p.Content(), "spec", "readinessGates") {
		if fakekit.String(gate, "conditionType") == facts.GateUnpaused {
			return fakekit.String(fakekit.Condition(p.Content(), facts.GateUnpaused), "status") != "True"
		}
	}
	return false
}

func (p *reconciliation) openGate(content map[string]any) bool {
	return fakekit.SetCondition(content, p.now(), facts.GateUnpaused, "True", "NotPaused", "the virtual machine is not paused")
}

const conditionPlacement = "NodePlacementNotMatched"

// syncPlacement sets the fork's NodePlacementNotMatched condition (kubevirt.md#deckhouses-fork). It
// is True if the VMI's placement rules differ from its pod's and its node does not satisfy them.
// Pod affinity and anti-affinity are ignored.
func (p *reconciliation) syncPlacement(content map[string]any) {
	status := "False"
	if p.placementChanged() && !p.nodeMatches() {
		status = "True"
	}
	fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), conditionPlacement, status, "", ""))
}

func (p *reconciliation) placementChanged() bool {
	pod := p.pod.Content()
	return !fakekit.Equal(launcher.NodeSelector(p.vmi), fakekit.Map(pod, "spec", "nodeSelector")) ||
		!fakekit.Equal(fakekit.Field(p.vmi.Content(), "spec", "affinity", "nodeAffinity"), fakekit.Field(pod, "spec", "affinity", "nodeAffinity"))
}

// nodeMatches reports whether the VMI's node satisfies its current placement rules. It returns
// false if the node is gone or the rules cannot be parsed.
func (p *reconciliation) nodeMatches() bool {
	node := p.Nodes.Get(p.vmi.NodeName)
	if node == nil {
		return false
	}
	spec := map[string]any{"nodeSelector": launcher.NodeSelector(p.vmi)}
	if affinity := fakekit.Map(p.vmi.Content(), "spec", "affinity"); affinity != nil {
		spec["affinity"] = affinity
	}
	var pod corev1.Pod
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(map[string]any{"spec": spec}, &pod); err != nil {
		return false
	}
	ok, err := nodeaffinity.GetRequiredNodeAffinity(&pod).Match(node)
	return ok && err == nil
}
