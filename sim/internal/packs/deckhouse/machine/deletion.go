package machine

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// deletionRetry is the requeue delay for a VM that is being deleted. The VM's grace period is used
// instead if it is shorter.
const deletionRetry = 30 * time.Second

// deletionHandler deletes the KVVM of a deleted VM, and keeps the VM with a finalizer until the
// KVVM is gone.
type deletionHandler struct{ client client.Client }

func (h *deletionHandler) handle(ctx context.Context, s *state) (reconcile.Result, error) {
	if !s.deleting() {
		controllerutil.AddFinalizer(s.changed, FinalizerVMCleanup)
		return reconcile.Result{}, nil
	}
	kvvm, err := s.kvvm(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	if kvvm == nil {
		controllerutil.RemoveFinalizer(s.changed, FinalizerVMCleanup)
		return reconcile.Result{}, nil
	}
	if err := unprotect(ctx, h.client, kvvm, FinalizerKVVMProtection); err != nil {
		return reconcile.Result{}, err
	}
	if err := deleteObject(ctx, h.client, kvvm); err != nil {
		return reconcile.Result{}, err
	}
	again := deletionRetry
	if grace := s.current.Spec.TerminationGracePeriodSeconds; grace != nil {
		again = min(again, time.Duration(*grace)*time.Second)
	}
	return reconcile.Result{RequeueAfter: again}, nil
}

// deleteObject deletes obj by name. It succeeds if the object is already gone or being deleted.
func deleteObject(ctx context.Context, c client.Client, obj client.Object) error {
	if obj.GetDeletionTimestamp() != nil {
		return nil
	}
	if err := c.Delete(ctx, obj); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s %s: %w", kindOf(c, obj), client.ObjectKeyFromObject(obj), err)
	}
	return nil
}

// protect adds a finalizer, unless the object has it or is being deleted.
func protect(ctx context.Context, c client.Client, obj client.Object, finalizer string) error {
	if obj.GetDeletionTimestamp() != nil || controllerutil.ContainsFinalizer(obj, finalizer) {
		return nil
	}
	return setFinalizers(ctx, c, obj, append(slices.Clone(obj.GetFinalizers()), finalizer))
}

// unprotect removes a finalizer, if the object has it.
func unprotect(ctx context.Context, c client.Client, obj client.Object, finalizer string) error {
	if !controllerutil.ContainsFinalizer(obj, finalizer) {
		return nil
	}
	rest := slices.DeleteFunc(slices.Clone(obj.GetFinalizers()), func(f string) bool { return f == finalizer })
	return setFinalizers(ctx, c, obj, rest)
}

// shutdown describes how a VM stopped, according to its last pod.
type shutdown struct {
	// completed is true if the KVVMI and its last pod have both ended.
	completed bool
	// reset is true if the guest requested a restart.
	reset bool
}

// podHandler keeps a finalizer on launcher pods until they have ended, because their final status
// shows whether the guest shut down or requested a restart.
type podHandler struct{ client client.Client }

func (h *podHandler) handle(ctx context.Context, s *state) (reconcile.Result, error) {
	all, err := s.pods(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	kvvmi, err := s.kvvmi(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	s.shutdown = shutdownOf(kvvmi, all)
	for i := range all {
		guard := protect
		if s.deleting() || podIsFinal(&all[i]) {
			guard = unprotect
		}
		if err := guard(ctx, h.client, &all[i], FinalizerPodProtection); err != nil {
			return reconcile.Result{}, err
		}
	}
	return reconcile.Result{}, nil
}

// shutdownOf derives the shutdown from the newest pod. The pods must be sorted oldest first.
func shutdownOf(kvvmi *kubevirtv1.VirtualMachineInstance, all []corev1.Pod) shutdown {
	if kvvmi == nil || !kvvmi.IsFinal() || len(all) == 0 {
		return shutdown{}
	}
	last := &all[len(all)-1]
	return shutdown{completed: podIsFinal(last), reset: askedForReset(last)}
}

// guestContainers are the names of the container that runs the guest, in KubeVirt and in
// Deckhouse's fork.
var guestContainers = []string{"compute", "d8v-compute"}

const guestReset = "guest-reset"

func askedForReset(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		ended := c.State.Terminated
		return slices.Contains(guestContainers, c.Name) && ended != nil && ended.Message == guestReset
	})
}
