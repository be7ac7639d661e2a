package machine

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// replaceStalePods implements variant Level: it replaces unschedulable pods that do not match the
// VM. It reports whether there was such a pod. An error requeues the VM until none is left.
//
// The order of the steps makes a crash safe at any point. First the KVVM gets the rules for the
// next pod, together with the UID of the abandoned KVVMI; the UID tells the power state handler,
// even after a crash, that the user did not stop that KVVMI. Then the pod is deleted at the
// resourceVersion that was read, so a pod that has since been bound is kept. Only after that
// succeeds is KubeVirt asked to replace the KVVMI.
func (h *syncKVVM) replaceStalePods(ctx context.Context, p *syncState) (bool, error) {
	stale, err := p.stalePods(ctx)
	if err != nil || len(stale) == 0 {
		return err != nil, err
	}
	kvvm, err := buildKVVM(p.current, p.class, p.kvvm)
	if err != nil {
		return true, err
	}
	metav1.SetMetaDataAnnotation(&kvvm.ObjectMeta, AnnReplacedInstance, string(p.kvvmi.UID))
	h.logDecision(p, fmt.Sprintf("pod %s could not be scheduled and is not as the VM wants it: the KVVM is updated and the pod deleted", stale[0].Name))
	if err := h.write(ctx, p.kvvm, kvvm); err != nil {
		return true, err
	}
	for i := range stale {
		pod := &stale[i]
		err := h.client.Delete(ctx, pod, client.Preconditions{UID: &pod.UID, ResourceVersion: ptr.To(pod.ResourceVersion)})
		switch {
		case apierrors.IsNotFound(err):
			// Another client deleted the pod first, possibly to stop the VM.
			return true, nil
		case err != nil:
			return true, fmt.Errorf("delete pod %s as it was at resourceVersion %s: %w", pod.Name, pod.ResourceVersion, err)
		}
	}
	return true, requestReplacement(ctx, h.client, p.kvvm, p.kvvmi)
}

// stalePods returns the KVVMI's pods that the scheduler rejected and that do not match the VM and
// its class. A pod does not match if its placement differs, or if another change would require a
// running VM to restart.
func (p *syncState) stalePods(ctx context.Context) ([]corev1.Pod, error) {
	if p.current.Spec.RunPolicy == v1alpha2.AlwaysOffPolicy || p.kvvmi == nil || p.kvvmi.DeletionTimestamp != nil || !beforeScheduled(p.kvvmi) {
		return nil, nil
	}
	all, err := p.pods(ctx)
	if err != nil {
		return nil, err
	}
	wanted := wantedPlacement(&p.current.Spec, &p.class.Spec)
	outdated := p.changes.nonPlacementRestart() || kvvmCondition(p.kvvm, string(kubevirtv1.VirtualMachineRestartRequired)).Status == corev1.ConditionTrue
	return slices.DeleteFunc(all, func(pod corev1.Pod) bool {
		return !owned(&pod, p.kvvmi) || !awaitsNode(&pod) || !unschedulable(&pod, p.kvvmi) || !outdated && wanted.fits(&pod, p.kvvmi)
	}), nil
}

// starting reports whether changes that need a restart should be deferred because KubeVirt is about
// to create the KVVMI. Deckhouse's fork stops a KVVMI that gets such a change before it is
// scheduled, and may then lose the request to start another (kubevirt.md#deckhouses-fork). If
// KubeVirt fails to create the KVVMI, the changes are not deferred, because they may be the fix.
func (p *syncState) starting() bool {
	if p.kvvmi != nil || !p.changes.nonPlacementRestart() || kvvmCondition(p.kvvm, string(kubevirtv1.VirtualMachineFailure)).Status == corev1.ConditionTrue {
		return false
	}
	return p.kvvm.Status.Created || runStrategy(p.kvvm) == kubevirtv1.RunStrategyAlways || startAsked(p.kvvm)
}

// beforeScheduled reports whether the KVVMI has no node yet.
func beforeScheduled(kvvmi *kubevirtv1.VirtualMachineInstance) bool {
	switch kvvmi.Status.Phase {
	case kubevirtv1.VmPhaseUnset, kubevirtv1.Pending, kubevirtv1.Scheduling:
		return kvvmi.Status.NodeName == ""
	}
	return false
}

// awaitsNode reports whether the pod has no node and may still get one.
func awaitsNode(pod *corev1.Pod) bool {
	return pod.Spec.NodeName == "" && pod.DeletionTimestamp == nil && !podIsFinal(pod)
}

// unschedulable reports whether the scheduler rejected the pod. It checks the pod's condition and
// falls back to the KVVMI's, since either cache may be ahead. It returns false for a pod that the
// scheduler has not tried yet.
func unschedulable(pod *corev1.Pod, kvvmi *kubevirtv1.VirtualMachineInstance) bool {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			return c.Status == corev1.ConditionFalse
		}
	}
	return slices.ContainsFunc(kvvmi.Status.Conditions, func(c kubevirtv1.VirtualMachineInstanceCondition) bool {
		return string(c.Type) == conditionPodIsScheduled && c.Status == corev1.ConditionFalse
	})
}

// neverPlaced reports whether the KVVMI failed before its pod had a node, which happens when
// variant Level or another client deletes the pod. The start that the user requested is then still
// outstanding, regardless of how the run policy treats failures.
func (x situation) neverPlaced(ctx context.Context) (bool, error) {
	if x.kvvmi.Status.Phase != kubevirtv1.Failed || x.kvvmi.Status.NodeName != "" {
		return false, nil
	}
	if x.kvvm.Annotations[AnnReplacedInstance] == string(x.kvvmi.UID) {
		return true, nil
	}
	// The cached KVVM may be stale, but the KVVMI's newest pod also shows whether it ever had a
	// node.
	all, err := x.pods(ctx)
	all = slices.DeleteFunc(all, func(pod corev1.Pod) bool { return !owned(&pod, x.kvvmi) })
	return len(all) > 0 && all[len(all)-1].Spec.NodeName == "", err
}
