package machine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Variant is the controller with a set of patches. The suffix "-ee" sets the
// feature gate AutoMigrationIfNodePlacementChanged, as the enterprise edition does.
type Variant string

// The variants of the community edition; About describes each.
const (
	None            Variant = "none"
	NodeSelector    Variant = "node-selector"
	VMPlacement     Variant = "vm-placement"
	Placement       Variant = "placement"
	DeleteKVVMI     Variant = "delete-kvvmi"
	RestartRequired Variant = "restart-required"
	Level           Variant = "level"
)

const gateSuffix = "-ee"

// About returns a short description of the variant.
func (v Variant) About() string {
	if v.gate() {
		return string(v.base()) + " with the enterprise edition's feature gate"
	}
	return map[Variant]string{
		None:            "before virtualization#1512: never recreates an unschedulable pod",
		NodeSelector:    "draft of virtualization#1512: recreates the pod when the node selector changes",
		VMPlacement:     "virtualization#1512 as released: recreates the pod when the VM's placement changes",
		Placement:       "virtualization#2177: also recreates the pod when the class's placement changes",
		DeleteKVVMI:     "like placement, but deletes the VMI instead of its pod",
		RestartRequired: "relies on KubeVirt to restart the VM",
		Level:           "vmreplay's own fix: compares the pod with the specs of the VM and its class",
	}[v]
}

// Variants lists all variants, the unpatched one first.
func Variants() []Variant {
	all := []Variant{None, NodeSelector, VMPlacement, Placement, DeleteKVVMI, RestartRequired, Level}
	for _, v := range all[:len(all):len(all)] {
		all = append(all, v+gateSuffix)
	}
	return all
}

// ParseVariant returns the variant named s. The empty string means None.
func ParseVariant(s string) (Variant, error) {
	v := cmp.Or(Variant(s), None)
	if !slices.Contains(Variants(), v) {
		return "", fmt.Errorf("there is no variant %q of the kvvm controller; the variants are %v", s, Variants())
	}
	return v, nil
}

// gate reports whether the feature gate AutoMigrationIfNodePlacementChanged is on.
func (v Variant) gate() bool { return strings.HasSuffix(string(v), gateSuffix) }

// base returns the variant without the feature gate's suffix.
func (v Variant) base() Variant { return Variant(strings.TrimSuffix(string(v), gateSuffix)) }

// level reports whether the variant is level-triggered: it compares the pod with the desired
// placement.
func (v Variant) level() bool { return v.base() == Level }

// alwaysWrites reports whether the variant updates the KVVM even if nothing changed, as all
// versions up to deckhouse/virtualization#1512 do.
func (v Variant) alwaysWrites() bool {
	return slices.Contains([]Variant{None, NodeSelector, VMPlacement}, v.base())
}
