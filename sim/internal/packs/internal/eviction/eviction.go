// Package eviction models how KubeVirt answers the eviction of a launcher (kubevirt.md#evictions). The answer depends
// on the cluster's default strategy, so each pack that installs KubeVirt with its own default uses this package.
package eviction

import (
	"cmp"
	"fmt"

	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// Denial returns the reason why KubeVirt denies the eviction of a pod, or "" if KubeVirt grants it. clusterDefault is
// the strategy of a VMI that sets none.
func Denial(state simulator.State, pod map[string]any, clusterDefault kubevirtv1.EvictionStrategy) string {
	vmi := instanceOf(state, pod)
	if vmi == nil || facts.Final(fakekit.String(pod, "status", "phase")) || !isProtected(vmi, clusterDefault) {
		return ""
	}
	const denies = "KubeVirt's pod-eviction-admitter denies it: "
	name := "Pod " + fakekit.String(pod, "metadata", "namespace") + "/" + fakekit.String(pod, "metadata", "name")
	if vmi.NodeName != "" && vmi.NodeName == fakekit.String(pod, "spec", "nodeName") {
		return fmt.Sprintf(denies+"the machine %s runs in %s; migrate it instead", vmi.Key(), name)
	}
	return fmt.Sprintf(denies+"the eviction strategy of the machine %s also protects %s", vmi.Key(), name)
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
	own := kubevirtv1.EvictionStrategy(fakekit.String(vmi.Content(), "spec", "evictionStrategy"))
	switch cmp.Or(own, clusterDefault) {
	case kubevirtv1.EvictionStrategyLiveMigrate, kubevirtv1.EvictionStrategyExternal:
		return true
	case kubevirtv1.EvictionStrategyLiveMigrateIfPossible:
		return canMigrate(vmi)
	}
	return false
}

// canMigrate reads the condition LiveMigratable. A real VMI that runs always has the condition, but a fixture may omit
// it. Such a VMI counts as able to migrate, like every VMI that the fake virt-handler starts.
func canMigrate(vmi *facts.VMI) bool {
	const condition = string(kubevirtv1.VirtualMachineInstanceIsMigratable)
	return vmi.Has(condition, "True") || vmi.Condition(condition) == nil && vmi.Phase == facts.PhaseRunning
}
