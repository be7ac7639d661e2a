// Package eviction models how KubeVirt answers the eviction of a launcher (kubevirt.md#evictions). The answer depends
// on the cluster's default strategy, so each pack that installs KubeVirt with its own default uses this package.
package eviction

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

const denies = "KubeVirt's pod-eviction-admitter denies it: "

// Denial returns the reason why KubeVirt denies the eviction of a pod, or "" if KubeVirt grants it. clusterDefault is
// the strategy of a VMI that sets none.
func Denial(state simulator.State, pod map[string]any, clusterDefault kubevirtv1.EvictionStrategy) string {
	if vmi := attachedTo(state, pod); vmi != nil {
		return fmt.Sprintf(denies+"Pod %s holds the hot-plugged volumes of the machine %s", jsonobj.KeyOf(pod), vmi.Key())
	}
	vmi := instanceOf(state, pod)
	if vmi == nil || facts.Final(fakekit.String(pod, "status", "phase")) || !isProtected(vmi, clusterDefault) {
		return ""
	}
	name := "Pod " + fakekit.String(pod, "metadata", "namespace") + "/" + fakekit.String(pod, "metadata", "name")
	if vmi.NodeName != "" && vmi.NodeName == fakekit.String(pod, "spec", "nodeName") {
		return fmt.Sprintf(denies+"the machine %s runs in %s; migrate it instead", vmi.Key(), name)
	}
	return fmt.Sprintf(denies+"the eviction strategy of the machine %s also protects %s", vmi.Key(), name)
}

// Mark asks for the evacuation of a VMI, after the eviction of the pod in which it runs has been denied.
func Mark(api fakekit.API, state simulator.State, pod map[string]any) error {
	vmi, node := instanceOf(state, pod), fakekit.String(pod, "spec", "nodeName")
	if vmi == nil || node == "" || vmi.NodeName != node || vmi.EvacuatedNode() != "" {
		return nil
	}
	if !vmi.CanMigrate() && vmi.EvictionStrategy() != kubevirtv1.EvictionStrategyExternal {
		return nil
	}
	_, err := api.Patch(vmi.Ref, types.MergePatchType, fmt.Appendf(nil, `{"status":{"evacuationNodeName":%q}}`, node), "")
	return err
}

// attachedTo returns the VMI whose launcher owns an attachment pod and has not terminated. It returns nil for any other pod.
func attachedTo(state simulator.State, pod map[string]any) *facts.VMI {
	if fakekit.String(pod, "metadata", "labels", facts.LabelApp) != hotplug.App {
		return nil
	}
	owner, _ := state.Get(engine.Ref{Kind: fakekit.KindPod, Namespace: fakekit.String(pod, "metadata", "namespace"), Name: fakekit.OwnerOf(pod).Name})
	if owner == nil || facts.Final(fakekit.String(owner.Content(), "status", "phase")) {
		return nil
	}
	return instanceOf(state, owner.Content())
}

// instanceOf returns the VMI that a launcher was created for, or nil.
func instanceOf(state simulator.State, pod map[string]any) *facts.VMI {
	uid := fakekit.String(pod, "metadata", "labels", facts.LabelCreatedBy)
	if uid == "" {
		return nil
	}
	for _, vmi := range state.List(facts.KindVMI, fakekit.String(pod, "metadata", "namespace")) {
		if vmi.UID() == uid {
			return facts.ReadVMI(vmi)
		}
	}
	return nil
}

// isProtected reports whether the strategy of a VMI keeps its launchers from being evicted.
func isProtected(vmi *facts.VMI, clusterDefault kubevirtv1.EvictionStrategy) bool {
	switch cmp.Or(vmi.EvictionStrategy(), clusterDefault) {
	case kubevirtv1.EvictionStrategyLiveMigrate, kubevirtv1.EvictionStrategyExternal:
		return true
	case kubevirtv1.EvictionStrategyLiveMigrateIfPossible:
		return vmi.CanMigrate()
	}
	return false
}
