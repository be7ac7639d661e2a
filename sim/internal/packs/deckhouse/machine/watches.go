package machine

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// watch registers the watches that enqueue VMs (deckhouse.md#what-triggers-the-controller).
func watch(m manager.Manager, c controller.Controller, v Variant) error {
	caches := m.GetCache()
	owner := handler.TypedEnqueueRequestForOwner[*kubevirtv1.VirtualMachine](m.GetScheme(), m.GetRESTMapper(), &v1alpha2.VirtualMachine{}, handler.OnlyControllerOwner())
	for _, s := range []source.Source{
		source.Kind(caches, &v1alpha2.VirtualMachine{}, &handler.TypedEnqueueRequestForObject[*v1alpha2.VirtualMachine]{}),
		source.Kind(caches, &kubevirtv1.VirtualMachine{}, owner, updates(func(a, b *kubevirtv1.VirtualMachine) bool {
			return kvvmChanged(a, b) || v.level() && a.Annotations[AnnReplacedInstance] != b.Annotations[AnnReplacedInstance]
		})),
		source.Kind(caches, &kubevirtv1.VirtualMachineInstance{}, &handler.TypedEnqueueRequestForObject[*kubevirtv1.VirtualMachineInstance]{}, updates(kvvmiChanged)),
		source.Kind(caches, &corev1.Pod{}, vmOfPod(), updates(func(a, b *corev1.Pod) bool {
			return podChanged(a, b) || v.level() && podWaited(a)
		})),
		source.Kind(caches, &v1alpha2.VirtualMachineClass{}, vmsOfClass(m.GetClient()), notDeleted(updates(classChanged))),
	} {
		if err := c.Watch(s); err != nil {
			return err
		}
	}
	return nil
}

// updates returns a predicate that accepts all creations and deletions, and the updates for which
// changed returns true.
func updates[T any](changed func(before, after T) bool) predicate.TypedFuncs[T] {
	return predicate.TypedFuncs[T]{UpdateFunc: func(e event.TypedUpdateEvent[T]) bool { return changed(e.ObjectOld, e.ObjectNew) }}
}

func notDeleted[T any](p predicate.TypedFuncs[T]) predicate.TypedFuncs[T] {
	p.DeleteFunc = func(event.TypedDeleteEvent[T]) bool { return false }
	return p
}

func kvvmChanged(a, b *kubevirtv1.VirtualMachine) bool {
	x, y := kvvmCondition(a, conditionSynchronized), kvvmCondition(b, conditionSynchronized)
	return a.Status.PrintableStatus != b.Status.PrintableStatus ||
		a.Status.Ready != b.Status.Ready ||
		x.Status != y.Status || x.Reason != y.Reason ||
		a.Annotations[AnnStartRequested] != b.Annotations[AnnStartRequested] ||
		a.Annotations[AnnRestartRequested] != b.Annotations[AnnRestartRequested] ||
		!equality.Semantic.DeepEqual(a.Status.VolumeSnapshotStatuses, b.Status.VolumeSnapshotStatuses)
}

func kvvmiChanged(a, b *kubevirtv1.VirtualMachineInstance) bool {
	return !equality.Semantic.DeepEqual(a.Status, b.Status) || !equality.Semantic.DeepEqual(a.Spec, b.Spec)
}

// annNetworksStatus is the annotation in which the network plugin reports a pod's addresses.
const annNetworksStatus = "network.deckhouse.io/networks-status"

func podChanged(a, b *corev1.Pod) bool {
	return a.Status.Phase != b.Status.Phase || a.Annotations[annNetworksStatus] != b.Annotations[annNetworksStatus]
}

// podWaited reports whether the pod had no node before an update. Any update of such a pod matters,
// because it may be why a delete with an older resourceVersion was rejected.
func podWaited(before *corev1.Pod) bool { return before.Spec.NodeName == "" }

func classChanged(a, b *v1alpha2.VirtualMachineClass) bool {
	return !equality.Semantic.DeepEqual(a.Spec.NodeSelector, b.Spec.NodeSelector) ||
		!equality.Semantic.DeepEqual(a.Spec.Tolerations, b.Spec.Tolerations)
}

func vmOfPod() handler.TypedEventHandler[*corev1.Pod, reconcile.Request] {
	return handler.TypedEnqueueRequestsFromMapFunc(func(_ context.Context, pod *corev1.Pod) []reconcile.Request {
		name, ok := pod.Labels[labelVMName]
		if !ok {
			return nil
		}
		return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: pod.Namespace, Name: name}}}
	})
}

// vmsOfClass enqueues all VMs of a class, sorted by name.
func vmsOfClass(reader client.Reader) handler.TypedEventHandler[*v1alpha2.VirtualMachineClass, reconcile.Request] {
	return handler.TypedEnqueueRequestsFromMapFunc(func(ctx context.Context, class *v1alpha2.VirtualMachineClass) []reconcile.Request {
		var list v1alpha2.VirtualMachineList
		if err := reader.List(ctx, &list); err != nil {
			return nil // the cache is being shut down
		}
		var enqueue []reconcile.Request
		for i := range list.Items {
			if vm := &list.Items[i]; vm.Spec.VirtualMachineClassName == class.Name {
				enqueue = append(enqueue, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(vm)})
			}
		}
		slices.SortFunc(enqueue, func(a, b reconcile.Request) int { return cmp.Compare(a.String(), b.String()) })
		return enqueue
	})
}
