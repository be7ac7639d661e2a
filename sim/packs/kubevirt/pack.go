// Package kubevirt is the pack for KubeVirt. It has KubeVirt's kinds and fakes of its controllers.
package kubevirt

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/virtcontroller"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/virthandler"
)

// Pack returns the KubeVirt pack.
func Pack() sim.Pack {
	return sim.Pack{
		Name:     "kubevirt",
		Kinds:    facts.Kinds(),
		Funcs:    map[string]string{facts.KindVM: "vm", facts.KindVMI: "vmi", facts.KindMigration: "vmim"},
		StandIns: []standin.Definition{virtcontroller.StandIn, virthandler.StandIn},
		Protects: protects,
		Refuses:  refuses,
	}
}

// refuses models the webhooks that allow only one unfinished migration per VM, and no change to a migration's spec
// (kubevirt.md#admission-of-migrations). It finds the VM's other migrations by label.
func refuses(state sim.State, object map[string]any) (reason string) {
	if object["kind"] != facts.KindMigration {
		return ""
	}
	machine := standin.String(object, "spec", "vmiName")
	for _, other := range state.List(facts.KindMigration, standin.String(object, "metadata", "namespace")) {
		switch phase := standin.String(other.Content(), "status", "phase"); {
		case other.Ref().Name == standin.String(object, "metadata", "name"):
			if spec, given := object["spec"]; given && !jsonobj.Equal(spec, other.Content()["spec"]) {
				return "KubeVirt's migration-update-validator denies it: the spec of a migration cannot be changed; create another migration instead"
			}
			return ""
		case phase == facts.PhaseSucceeded || phase == facts.PhaseFailed:
		case standin.String(other.Content(), "metadata", "labels", facts.LabelVMIName) == machine:
			reason = fmt.Sprintf("KubeVirt's migration-create-validator denies it: the migration %s of the machine %s has not ended", other.Ref().Key(), machine)
		}
	}
	return reason
}

// protects models the pod-eviction-admitter, which denies the eviction of a pod that runs a VM
// (kubevirt.md#evictions). KubeVirt would then start an evacuation migration; a scenario has to
// create that itself.
func protects(state sim.State, pod map[string]any) string {
	uid := standin.String(pod, "metadata", "labels", facts.LabelCreatedBy)
	node := standin.String(pod, "spec", "nodeName")
	if uid == "" || node == "" {
		return ""
	}
	for _, vmi := range state.List(facts.KindVMI, "") {
		if vmi.UID() == uid && standin.String(vmi.Content(), "status", "nodeName") == node {
			return fmt.Sprintf("KubeVirt's pod-eviction-admitter denies it: the machine %s runs in %s; migrate it instead",
				vmi.Ref().Key(), "Pod "+standin.String(pod, "metadata", "namespace")+"/"+standin.String(pod, "metadata", "name"))
		}
	}
	return ""
}
