package deckhouse

import (
	"github.com/vmreplay/vmreplay/sim/packs/deckhouse/v1alpha2"
	"github.com/vmreplay/vmreplay/sim/story/syntax"
)

// Renames returns the names that release 464d807 had for this pack's controller, kind and files,
// and the fields that its shortened CRDs and its model did not require.
func Renames() syntax.Renames {
	return syntax.Renames{
		Controllers: map[string]string{"kvvm": "deckhouse"},
		Kinds:       map[string]string{"DeckhouseVirtualMachine": VirtualMachine},
		Folders:     map[string]string{"kvvm": "deckhouse"},
		Defaults: []syntax.Default{
			{Kind: VirtualMachine, Field: "spec.blockDeviceRefs", Value: []any{map[string]any{"kind": "VirtualDisk", "name": "vm"}}},
			{Kind: v1alpha2.VirtualMachineClassKind, Field: "status.phase", Value: "Ready"},
		},
		Scenarios: map[string]string{
			"kvvm/r3-pod-not-among-the-active.yaml":       "deckhouse/active-pods-behind.yaml",
			"kvvm/r4-crash-between-the-writes.yaml":       "deckhouse/crash-between-the-writes.yaml",
			"kvvm/r1-edited-while-starting.yaml":          "deckhouse/edited-while-starting.yaml",
			"kvvm/case-10-kvvm-still-starting.yaml":       "deckhouse/kubevirt-still-starting.yaml",
			"kvvm/r8-manual.yaml":                         "deckhouse/manual-machine-edited.yaml",
			"kvvm/r5-node-matches-the-old-rule.yaml":      "deckhouse/node-matches-the-old-rule.yaml",
			"kvvm/case-09-phase-still-starting.yaml":      "deckhouse/own-phase-still-starting.yaml",
			"kvvm/r2-phase-behind-the-kvvm.yaml":          "deckhouse/phase-behind-kubevirt.yaml",
			"kvvm/r4-pod-delete-fails-once.yaml":          "deckhouse/pod-deletion-fails-once.yaml",
			"kvvm/case-07-pod-delete-fails.yaml":          "deckhouse/pod-deletion-refused.yaml",
			"kvvm/case-08-pod-not-among-the-active.yaml":  "deckhouse/pod-not-listed-as-active.yaml",
			"kvvm/r9-the-pod-was-replaced.yaml":           "deckhouse/pod-was-replaced.yaml",
			"kvvm/r7-second-edit-during-the-restart.yaml": "deckhouse/second-edit-during-the-restart.yaml",
			"kvvm/r6-start-trimmed.yaml":                  "deckhouse/start-request-trimmed.yaml",
			"kvvm/case-03-vm-affinity.yaml":               "deckhouse/wrong-affinity.yaml",
			"kvvm/case-05-class-node-selector.yaml":       "deckhouse/wrong-class-node-selector.yaml",
			"kvvm/case-06-class-tolerations.yaml":         "deckhouse/wrong-class-tolerations.yaml",
			"kvvm/case-01-vm-node-selector.yaml":          "deckhouse/wrong-node-selector.yaml",
			"kvvm/case-02-vm-tolerations.yaml":            "deckhouse/wrong-tolerations.yaml",
			"kvvm/case-04-vm-topology-spread.yaml":        "deckhouse/wrong-topology-spread.yaml",
		},
	}
}
