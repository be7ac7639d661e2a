package machine

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// state is shared by the handlers of one reconcile. Every object except the VM is read from the
// cache on each access, so two handlers in the same reconcile may see different versions.
type state struct {
	reader  client.Reader
	current *v1alpha2.VirtualMachine // the VM as it was when the reconcile began
	changed *v1alpha2.VirtualMachine // the VM as it will be written
	// shutdown is set by podHandler for a VM that has stopped.
	shutdown shutdown
}

func (s *state) key() client.ObjectKey { return client.ObjectKeyFromObject(s.current) }

func (s *state) deleting() bool { return s.current.DeletionTimestamp != nil }

// kvvm returns the VM's KVVM, or nil.
func (s *state) kvvm(ctx context.Context) (*kubevirtv1.VirtualMachine, error) {
	return read(ctx, s.reader, s.key(), &kubevirtv1.VirtualMachine{})
}

// kvvmi returns the VM's KVVMI, or nil.
func (s *state) kvvmi(ctx context.Context) (*kubevirtv1.VirtualMachineInstance, error) {
	return read(ctx, s.reader, s.key(), &kubevirtv1.VirtualMachineInstance{})
}

// class returns the VM's class, or nil.
func (s *state) class(ctx context.Context) (*v1alpha2.VirtualMachineClass, error) {
	return read(ctx, s.reader, client.ObjectKey{Name: s.current.Spec.VirtualMachineClassName}, &v1alpha2.VirtualMachineClass{})
}

// pods returns all launcher pods of the VM, oldest first.
func (s *state) pods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := s.reader.List(ctx, &list, client.InNamespace(s.current.Namespace), client.MatchingLabels{labelVMName: s.current.Name})
	// The cache returns pods in no particular order.
	slices.SortFunc(list.Items, func(a, b corev1.Pod) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return list.Items, err
}

// pod returns the KVVMI's current pod: one that is in its activePods and on its node. It returns
// nil while the KVVMI and pod caches do not agree on one.
func (s *state) pod(ctx context.Context) (*corev1.Pod, error) {
	kvvmi, err := s.kvvmi(ctx)
	if err != nil || kvvmi == nil {
		return nil, err
	}
	all, err := s.pods(ctx)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(pod corev1.Pod) bool {
		_, active := kvvmi.Status.ActivePods[pod.UID]
		return !active || pod.Spec.NodeName != kvvmi.Status.NodeName
	})
	for i := range all {
		if all[i].Status.Phase == corev1.PodRunning {
			return &all[i], nil
		}
	}
	if len(all) == 0 {
		return nil, nil
	}
	return &all[0], nil
}

// read gets an object. It returns nil without an error if the object does not exist.
func read[T client.Object](ctx context.Context, r client.Reader, key client.ObjectKey, obj T) (T, error) {
	err := r.Get(ctx, key, obj)
	if err == nil {
		return obj, nil
	}
	var none T
	if apierrors.IsNotFound(err) {
		return none, nil
	}
	return none, err
}

// podIsFinal reports whether the pod has succeeded or failed.
func podIsFinal(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// owned reports whether kvvmi controls the pod.
func owned(pod *corev1.Pod, kvvmi *kubevirtv1.VirtualMachineInstance) bool {
	owner := metav1.GetControllerOf(pod)
	if owner != nil {
		return owner.UID == kvvmi.UID
	}
	return pod.Labels[kubevirtv1.CreatedByLabel] == string(kvvmi.UID)
}
