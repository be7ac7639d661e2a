package kubevirt

import (
	"cmp"
	"fmt"

	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/eviction"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// protects models the eviction webhook with KubeVirt's own default strategy (kubevirt.md#evictions).
func protects(state simulator.State, pod map[string]any) string {
	return eviction.Denial(state, pod, kubevirtv1.EvictionStrategyNone)
}

// refuses models the webhooks that validate a new migration, and that allow no change to a migration's spec
// (kubevirt.md#admission-of-migrations). It finds the VM's other migrations by label.
func refuses(state simulator.State, object map[string]any) (reason string) {
	if object["kind"] != facts.KindMigration {
		return ""
	}
	namespace, machine := fakekit.String(object, "metadata", "namespace"), fakekit.String(object, "spec", "vmiName")
	conflict := ""
	for _, other := range state.List(facts.KindMigration, namespace) {
		switch {
		case other.Ref().Name == fakekit.String(object, "metadata", "name"):
			if spec, given := object["spec"]; given && !jsonobj.Equal(spec, other.Content()["spec"]) {
				return "KubeVirt's migration-update-validator denies it: the spec of a migration cannot be changed; create another migration instead"
			}
			return ""
		case facts.Final(fakekit.String(other.Content(), "status", "phase")):
		case fakekit.String(other.Content(), "metadata", "labels", facts.LabelVMIName) == machine:
			conflict = fmt.Sprintf("the migration %s of the machine %s has not ended", other.Ref().Key(), machine)
		}
	}
	if why := cmp.Or(conflict, whyImmovable(state, namespace, machine)); why != "" {
		return "KubeVirt's migration-create-validator denies it: " + why
	}
	return ""
}

// whyImmovable returns the reason why a VMI cannot get a migration, or "" if it can. Like KubeVirt, it accepts a VMI
// that lacks the condition LiveMigratable.
func whyImmovable(state simulator.State, namespace, name string) string {
	for _, stored := range state.List(facts.KindVMI, namespace) {
		if stored.Ref().Name != name {
			continue
		}
		switch vmi := facts.ReadVMI(stored); {
		case vmi.Final():
			return fmt.Sprintf("the VMI %q has ended", name)
		case vmi.Has(string(kubevirtv1.VirtualMachineInstanceIsMigratable), "False"):
			why := fmt.Sprintf("the VMI %q cannot migrate: its condition LiveMigratable is False", name)
			if message := fakekit.String(vmi.Condition(string(kubevirtv1.VirtualMachineInstanceIsMigratable)), "message"); message != "" {
				why += " (" + message + ")"
			}
			return why
		}
		return ""
	}
	return fmt.Sprintf("the VMI %q does not exist", name)
}
