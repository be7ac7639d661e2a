package scheduler

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	storage "k8s.io/component-helpers/storage/volume"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A volumeFilter is the filter plugin for the claims of one pod.
type volumeFilter struct {
	*storageState
	bound   []*corev1.PersistentVolumeClaim
	unbound []*corev1.PersistentVolumeClaim // claims that get their volumes once the pod has a node
}

// Name implements fwk.Plugin.
func (volumeFilter) Name() string { return names.VolumeBinding }

// Filter implements fwk.FilterPlugin.
func (n volumeFilter) Filter(_ context.Context, _ fwk.CycleState, _ *corev1.Pod, node fwk.NodeInfo) *fwk.Status {
	for _, claim := range n.bound {
		// A scenario that does not run the PersistentVolume binder may have a bound claim and omit
		// its volume.
		if v := n.volumes.Get(claim.Spec.VolumeName); v != nil && storage.CheckNodeAffinity(v, node.Node().Labels) != nil {
			return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "node(s) didn't match PersistentVolume's node affinity")
		}
	}
	if _, ok := n.volumesOn(node.Node()); !ok {
		return fwk.NewStatus(fwk.UnschedulableAndUnresolvable, "node(s) didn't find available persistent volumes to bind")
	}
	return nil
}

// volumesOn returns a volume on the node for each unbound claim, with nil for one that must be
// provisioned.
func (n volumeFilter) volumesOn(node *corev1.Node) (found []*corev1.PersistentVolume, ok bool) {
	taken := map[string]*corev1.PersistentVolume{}
	for _, claim := range n.unbound {
		if selected, has := claim.Annotations[storage.AnnSelectedNode]; has && selected != node.Name {
			return nil, false
		}
		volume, err := storage.FindMatchingVolume(claim, n.volumes.List(), node, taken, true, true)
		switch class := n.classOf(claim); {
		case volume != nil:
			taken[volume.Name] = volume
		case err != nil || class.Provisioner == storage.NotSupportedProvisioner || !helper.MatchTopologySelectorTerms(class.AllowedTopologies, node.Labels):
			return nil, false
		}
		found = append(found, volume)
	}
	return found, true
}

// reserveVolumes reserves the node's volumes for a pod's unbound claims, and requests provisioning
// of the missing ones. If another pod reserved a volume first, the write conflicts.
func (s *Scheduler) reserveVolumes(n volumeFilter, node string) (plan fakekit.Plan) {
	volumes, _ := n.volumesOn(s.nodes.Get(node))
	for i, claim := range n.unbound {
		if volumes[i] == nil {
			content := apiserver.ToContent(claim)
			fakekit.Set(content, node, "metadata", "annotations", storage.AnnSelectedNode)
			plan.Writes = append(plan.Writes, s.Update(engine.Ref{Kind: fakekit.KindClaim, Namespace: claim.Namespace, Name: claim.Name}, content, ""))
			continue
		}
		reserved, _, err := storage.GetBindVolumeToClaim(volumes[i], claim)
		if err != nil {
			return fakekit.Plan{Err: err}
		}
		plan.Writes = append(plan.Writes, s.Update(engine.Ref{Kind: fakekit.KindVolume, Name: reserved.Name}, apiserver.ToContent(reserved), ""))
	}
	return plan
}
