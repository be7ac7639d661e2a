package machine

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"k8s.io/apimachinery/pkg/api/equality"
	apitypes "k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// interrupt handles a VM that must not start yet. It stops the VM if a restart was due, and records
// the pending start in an annotation.
func (h *powerState) interrupt(ctx context.Context, x situation, decision powerAction) error {
	if decision == restart {
		if err := deleteObject(ctx, h.client, x.kvvmi); err != nil {
			return err
		}
	}
	return h.annotateStart(ctx, x)
}

func (h *powerState) annotateStart(ctx context.Context, x situation) error {
	return patchKVVM(ctx, h.client, x.kvvm, func(kvvm *kubevirtv1.VirtualMachine) {
		metav1.SetMetaDataAnnotation(&kvvm.ObjectMeta, AnnStartRequested, requested)
	})
}

// clearRequests removes the start and restart annotations once they have been acted on.
func (h *powerState) clearRequests(ctx context.Context, x situation) error {
	return patchKVVM(ctx, h.client, x.kvvm, func(kvvm *kubevirtv1.VirtualMachine) {
		delete(kvvm.Annotations, AnnStartRequested)
		delete(kvvm.Annotations, AnnRestartRequested)
	})
}

// patchKVVM applies change to the KVVM with a merge patch, without a resourceVersion check. It
// sends nothing if change has no effect.
func patchKVVM(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine, change func(*kubevirtv1.VirtualMachine)) error {
	changed := kvvm.DeepCopy()
	change(changed)
	if equality.Semantic.DeepEqual(kvvm, changed) {
		return nil
	}
	if err := c.Patch(ctx, changed, client.MergeFrom(kvvm)); err != nil {
		return fmt.Errorf("patch the KVVM: %w", err)
	}
	return nil
}

type operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

type requests = []kubevirtv1.VirtualMachineStateChangeRequest

// requestStart asks KubeVirt to start the VM. It fails if a different request is pending, because
// the patch would overwrite that request.
func requestStart(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine) error {
	wanted := requests{{Action: kubevirtv1.StartRequest}}
	if there := kvvm.Status.StateChangeRequests; len(there) > 0 {
		if equality.Semantic.DeepEqual(there, wanted) {
			return nil
		}
		return fmt.Errorf("start the VM: another change of its state is already underway: %v", there)
	}
	return patchRequests(ctx, c, kvvm, wanted, kvvm.Status.StartFailure != nil)
}

// requestRestart asks KubeVirt to replace kvvmi, unless a request is already pending. The patch has
// no test operation, so it overwrites a request that the cache does not show yet.
func requestRestart(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine, kvvmi *kubevirtv1.VirtualMachineInstance) error {
	if len(kvvm.Status.StateChangeRequests) > 0 {
		return nil
	}
	return patchRequests(ctx, c, kvvm, stopAndStart(kvvmi), false)
}

// requestReplacement asks KubeVirt to replace kvvmi, unless a stop request is pending. It
// overwrites a lone start request, which either created this KVVMI or is covered by the new start
// request.
func requestReplacement(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine, kvvmi *kubevirtv1.VirtualMachineInstance) error {
	if slices.ContainsFunc(kvvm.Status.StateChangeRequests, func(r kubevirtv1.VirtualMachineStateChangeRequest) bool {
		return r.Action == kubevirtv1.StopRequest
	}) {
		return nil
	}
	return patchRequests(ctx, c, kvvm, stopAndStart(kvvmi), false)
}

func startAsked(kvvm *kubevirtv1.VirtualMachine) bool {
	return slices.ContainsFunc(kvvm.Status.StateChangeRequests, func(r kubevirtv1.VirtualMachineStateChangeRequest) bool {
		return r.Action == kubevirtv1.StartRequest
	})
}

// withdrawRequests removes the start and stop requests (status.stateChangeRequests) that the cached
// KVVM has. If others have arrived since, the patch fails and the next reconcile sees them.
func withdrawRequests(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine) error {
	const path = "/status/stateChangeRequests"
	return patchStatus(ctx, c, kvvm, []operation{
		{Op: "test", Path: path, Value: kvvm.Status.StateChangeRequests}, {Op: "remove", Path: path},
	})
}

func stopAndStart(kvvmi *kubevirtv1.VirtualMachineInstance) requests {
	return requests{{Action: kubevirtv1.StopRequest, UID: &kvvmi.UID}, {Action: kubevirtv1.StartRequest}}
}

func patchRequests(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine, wanted requests, forgetFailure bool) error {
	patch := []operation{{Op: "add", Path: "/status/stateChangeRequests", Value: wanted}}
	if equality.Semantic.DeepEqual(kvvm.Status, kubevirtv1.VirtualMachineStatus{}) {
		// A JSON patch cannot add a field to a status that does not exist yet.
		patch[0] = operation{Op: "add", Path: "/status", Value: map[string]requests{"stateChangeRequests": wanted}}
	}
	if forgetFailure {
		patch = append(patch, operation{Op: "remove", Path: "/status/startFailure"})
	}
	return patchStatus(ctx, c, kvvm, patch)
}

func patchStatus(ctx context.Context, c client.Client, kvvm *kubevirtv1.VirtualMachine, patch []operation) error {
	text, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	if err := c.Status().Patch(ctx, kvvm.DeepCopy(), client.RawPatch(apitypes.JSONPatchType, text)); err != nil {
		return fmt.Errorf("request a change of the VM's state: %w", err)
	}
	return nil
}
