package scheduler

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/component-helpers/storage/ephemeral"
	storage "k8s.io/component-helpers/storage/volume"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A pod can run only on a node where its claims have volumes or can get them. This file replaces
// kube-scheduler's VolumeBinding plugin, which cannot be used because it waits in its own
// goroutines.

// storageState is the scheduler's cache of claims, volumes and storage classes.
type storageState struct {
	claims  *fakekit.View[corev1.PersistentVolumeClaim]
	volumes *fakekit.View[corev1.PersistentVolume]
	classes *fakekit.View[storagev1.StorageClass]
	// preparing holds the pods that are assumed on a node and wait for their volumes there.
	preparing map[string]bool
}

// watchStorage starts the storage watches. It is called for the first pod that has claims.
func (s *Scheduler) watchStorage() error {
	s.storage = &storageState{preparing: map[string]bool{}}
	err := errors.Join(watch(s, fakekit.KindClaim, &s.storage.claims), watch(s, fakekit.KindVolume, &s.storage.volumes), watch(s, fakekit.KindClass, &s.storage.classes))
	s.handle.objects.claims.view = s.storage.claims
	return err
}

func watch[T any](s *Scheduler, kind string, view **fakekit.View[T]) (err error) {
	*view, err = fakekit.Watch(s.Fake, kind, apiserver.WatchOptions{}, apiserver.As[T], func(ev fakekit.Event[T]) {
		s.storageChanged(isReserved(ev.Old) && !isReserved(ev.New))
	})
	return err
}

// isReserved reports whether a claim has a selected node, or a volume has a claim.
func isReserved(object any) bool {
	switch o := object.(type) {
	case *corev1.PersistentVolumeClaim:
		return o != nil && o.Annotations[storage.AnnSelectedNode] != ""
	case *corev1.PersistentVolume:
		return o != nil && o.Spec.ClaimRef != nil && o.DeletionTimestamp == nil
	}
	return false
}

// isForeign reports whether a claim has the name of one of the pod's ephemeral claims but belongs
// to something else.
func isForeign(claim *corev1.PersistentVolumeClaim, pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Ephemeral != nil && ephemeral.VolumeClaimName(pod, &v) == claim.Name && ephemeral.VolumeIsForPod(pod, claim) != nil
	})
}

// filterFor returns the node filter for a pod's claims, or the reason why they make the pod
// unschedulable on every node.
func (d *storageState) filterFor(p *fakekit.Pod) (n volumeFilter, reason string) {
	n.storageState = d
	for _, key := range fakekit.ClaimsOf(p.Revision) {
		switch claim := d.claims.Get(key); {
		case claim == nil:
			return n, fmt.Sprintf("persistentvolumeclaim %q not found", engine.ParseKey(fakekit.KindClaim, key).Name)
		case claim.DeletionTimestamp != nil:
			return n, fmt.Sprintf("persistentvolumeclaim %q is being deleted", claim.Name)
		case isForeign(claim, typed(p)):
			return n, ephemeral.VolumeIsForPod(typed(p), claim).Error()
		case claim.Status.Phase == corev1.ClaimBound || claim.Status.Phase == corev1.ClaimPending && claim.Annotations[storage.AnnBindCompleted] != "":
			n.bound = append(n.bound, claim)
		case d.waitsForPod(claim):
			n.unbound = append(n.unbound, claim)
		default:
			return n, "pod has unbound immediate PersistentVolumeClaims"
		}
	}
	return n, ""
}

func (d *storageState) classOf(claim *corev1.PersistentVolumeClaim) *storagev1.StorageClass {
	return d.classes.Get(storage.GetPersistentVolumeClaimClass(claim))
}

func (d *storageState) waitsForPod(claim *corev1.PersistentVolumeClaim) bool {
	class := d.classOf(claim)
	return claim.Spec.VolumeName == "" && class != nil && *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer
}

// waitForClaims keeps a pod among the unschedulable pods until its claims have volumes.
func (s *Scheduler) waitForClaims(p *fakekit.Pod, reason string) fakekit.Plan {
	s.park(p, sets.New(names.VolumeBinding))
	return s.report(p, fmt.Sprintf("0/%d nodes are available: %s", len(s.nodes.List()), reason))
}

// storageChanged retries the pods that a change of a claim, volume or storage class may make
// schedulable. The argument "lost" means that a claim or volume lost its reservation; all pods that
// wait for volumes are then retried.
func (s *Scheduler) storageChanged(lost bool) {
	for _, key := range slices.Sorted(maps.Keys(s.storage.preparing)) {
		if n, reason := s.storage.filterFor(s.pods.Get(key)); lost || reason != "" || len(n.unbound) == 0 {
			s.forget(key)
			s.active.Add(key)
		}
	}
	s.retryForVolumes()
}

func (s *Scheduler) retryForVolumes() {
	for _, key := range s.parkedKeys() {
		e, p := s.parked[key], s.pods.Get(key)
		if p == nil || e.leaving || !e.plugins.Has(names.VolumeBinding) {
			continue
		}
		if _, reason := s.storage.filterFor(p); reason == "" {
			s.activate(key, e)
		}
	}
}
