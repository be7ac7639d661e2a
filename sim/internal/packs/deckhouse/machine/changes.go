package machine

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// An action is the step needed to apply a change.
type action int

// The actions, from least to most disruptive.
const (
	applyNone action = iota // only the KVVM's last-applied annotations are updated
	applyNow
	applyByRestart
)

// A change is one field that differs from the last applied spec.
type change struct {
	v1alpha2.AwaitingChange
	action action
}

// Paths of changes, as Deckhouse names them.
const (
	pathAffinity          = "affinity"
	pathNodeSelector      = "nodeSelector"
	pathTolerations       = "tolerations"
	pathSpread            = "topologySpreadConstraints"
	pathPriority          = "priorityClassName"
	pathClassName         = "virtualMachineClassName"
	pathClassNodeSelector = "VirtualMachineClass:spec.nodeSelector"
	pathClassTolerations  = "VirtualMachineClass:spec.tolerations"
)

// changes holds the differences between the specs of the VM and its class, and the last applied
// specs in the KVVM's annotations. A missing or invalid annotation counts as an empty spec.
type changes struct{ vm, class []change }

func changesOf(vm *v1alpha2.VirtualMachine, class *v1alpha2.VirtualMachineClass, kvvm *kubevirtv1.VirtualMachine, gate bool) changes {
	place := applyByRestart
	if gate {
		place = applyNow
	}
	var c changes
	applied := lastApplied[v1alpha2.VirtualMachineSpec](kvvm, AnnLastAppliedSpec)
	c.vm = differences(
		compare("runPolicy", applyNone, applied.RunPolicy, vm.Spec.RunPolicy),
		compare(pathClassName, applyByRestart, applied.VirtualMachineClassName, vm.Spec.VirtualMachineClassName),
		compare("cpu.cores", applyByRestart, applied.CPU.Cores, vm.Spec.CPU.Cores),
		compare("memory.size", applyByRestart, applied.Memory.Size, vm.Spec.Memory.Size),
		compare(pathNodeSelector, place, applied.NodeSelector, vm.Spec.NodeSelector),
		compare(pathAffinity, place, applied.Affinity, vm.Spec.Affinity),
		compare(pathTolerations, place, applied.Tolerations, vm.Spec.Tolerations),
		compare(pathSpread, applyByRestart, applied.TopologySpreadConstraints, vm.Spec.TopologySpreadConstraints),
		compare(pathPriority, applyByRestart, applied.PriorityClassName, vm.Spec.PriorityClassName),
		compare("terminationGracePeriodSeconds", applyByRestart, applied.TerminationGracePeriodSeconds, vm.Spec.TerminationGracePeriodSeconds),
	)
	if class != nil {
		applied := lastApplied[v1alpha2.VirtualMachineClassSpec](kvvm, AnnLastAppliedClassSpec)
		c.class = differences(
			compare(pathClassNodeSelector, place, applied.NodeSelector, class.Spec.NodeSelector),
			compare(pathClassTolerations, place, applied.Tolerations, class.Spec.Tolerations),
		)
	}
	return c
}

func lastApplied[T any](kvvm *kubevirtv1.VirtualMachine, key string) T {
	var spec T
	if err := json.Unmarshal([]byte(kvvm.Annotations[key]), &spec); err != nil {
		var empty T
		return empty
	}
	return spec
}

func compare(path string, a action, applied, wanted any) change {
	if equality.Semantic.DeepEqual(applied, wanted) {
		return change{}
	}
	operation := "replace"
	switch {
	case reflect.ValueOf(applied).IsZero():
		operation = "add"
	case reflect.ValueOf(wanted).IsZero():
		operation = "remove"
	}
	return change{v1alpha2.AwaitingChange{Operation: operation, Path: path}, a}
}

func differences(compared ...change) []change {
	return slices.DeleteFunc(compared, func(c change) bool { return c.Path == "" })
}

func (c changes) all() []change { return slices.Concat(c.vm, c.class) }

// String returns the changed paths, separated by commas.
func (c changes) String() string {
	var paths []string
	for _, one := range c.all() {
		paths = append(paths, one.Path)
	}
	return strings.Join(paths, ",")
}

func (c changes) empty() bool { return len(c.vm)+len(c.class) == 0 }

// action returns the most disruptive action that any of the changes needs.
func (c changes) action() action {
	strongest := applyNone
	for _, one := range c.all() {
		strongest = max(strongest, one.action)
	}
	return strongest
}

// includes reports whether any of the given paths changed.
func (c changes) includes(paths ...string) bool {
	return slices.ContainsFunc(c.all(), func(one change) bool { return slices.Contains(paths, one.Path) })
}

// nonPlacementRestart reports whether a change other than placement needs a restart. Such a change
// cannot be detected by looking at the pod.
func (c changes) nonPlacementRestart() bool {
	placed := []string{pathAffinity, pathNodeSelector, pathTolerations, pathSpread, pathPriority, pathClassName, pathClassNodeSelector, pathClassTolerations}
	return slices.ContainsFunc(c.all(), func(one change) bool {
		return one.action == applyByRestart && !slices.Contains(placed, one.Path)
	})
}

// awaitingRestart returns the changes in list that need a restart.
func awaitingRestart(list []change) []v1alpha2.AwaitingChange {
	var waiting []v1alpha2.AwaitingChange
	for _, one := range list {
		if one.action == applyByRestart {
			waiting = append(waiting, one.AwaitingChange)
		}
	}
	return waiting
}
