package v1alpha2

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

// copier is a pointer to a T that can be deep-copied.
type copier[T any] interface {
	*T
	DeepCopyInto(*T)
}

func deepCopySlice[T any, P copier[T]](list []T) []T {
	if list == nil {
		return nil
	}
	all := make([]T, len(list))
	for i := range list {
		P(&list[i]).DeepCopyInto(&all[i])
	}
	return all
}

// A List is a list of objects of one kind.
type List[T any, P copier[T]] struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []T `json:"items"`
}

// DeepCopyObject implements runtime.Object.
func (l *List[T, P]) DeepCopyObject() runtime.Object {
	all := *l
	l.ListMeta.DeepCopyInto(&all.ListMeta)
	all.Items = deepCopySlice[T, P](l.Items)
	return &all
}

// DeepCopyInto deep-copies the VM into to.
func (vm *VirtualMachine) DeepCopyInto(to *VirtualMachine) {
	*to = *vm
	vm.ObjectMeta.DeepCopyInto(&to.ObjectMeta)
	spec := &to.Spec
	spec.Memory.Size = spec.Memory.Size.DeepCopy()
	spec.BlockDeviceRefs = slices.Clone(spec.BlockDeviceRefs)
	spec.NodeSelector = maps.Clone(spec.NodeSelector)
	if a := spec.Affinity; a != nil {
		spec.Affinity = &VMAffinity{a.NodeAffinity.DeepCopy(), a.VirtualMachineAndPodAffinity.DeepCopy(), a.VirtualMachineAndPodAntiAffinity.DeepCopy()}
	}
	spec.Tolerations = deepCopySlice(spec.Tolerations)
	spec.TopologySpreadConstraints = deepCopySlice(spec.TopologySpreadConstraints)
	if grace := spec.TerminationGracePeriodSeconds; grace != nil {
		spec.TerminationGracePeriodSeconds = ptr.To(*grace)
	}
	to.Status.RestartAwaitingChanges = slices.Clone(to.Status.RestartAwaitingChanges)
	to.Status.Conditions = deepCopySlice(to.Status.Conditions)
}

// DeepCopy returns a deep copy of the VM.
func (vm *VirtualMachine) DeepCopy() *VirtualMachine {
	to := &VirtualMachine{}
	vm.DeepCopyInto(to)
	return to
}

// DeepCopyObject implements runtime.Object.
func (vm *VirtualMachine) DeepCopyObject() runtime.Object { return vm.DeepCopy() }

// DeepCopy returns a deep copy of a, or nil if a is nil.
func (a *VirtualMachineAndPodAffinity) DeepCopy() *VirtualMachineAndPodAffinity {
	if a == nil {
		return nil
	}
	to := &VirtualMachineAndPodAffinity{deepCopySlice(a.Required), slices.Clone(a.Preferred)}
	for i := range to.Preferred {
		to.Preferred[i].Term = *to.Preferred[i].Term.DeepCopy()
	}
	return to
}

// DeepCopyInto deep-copies the class into to.
func (c *VirtualMachineClass) DeepCopyInto(to *VirtualMachineClass) {
	*to = *c
	c.ObjectMeta.DeepCopyInto(&to.ObjectMeta)
	to.Spec.NodeSelector.MatchLabels = maps.Clone(to.Spec.NodeSelector.MatchLabels)
	to.Spec.NodeSelector.MatchExpressions = deepCopySlice(to.Spec.NodeSelector.MatchExpressions)
	to.Spec.Tolerations = deepCopySlice(to.Spec.Tolerations)
	to.Status.Conditions = deepCopySlice(to.Status.Conditions)
}

// DeepCopyObject implements runtime.Object.
func (c *VirtualMachineClass) DeepCopyObject() runtime.Object {
	to := &VirtualMachineClass{}
	c.DeepCopyInto(to)
	return to
}
