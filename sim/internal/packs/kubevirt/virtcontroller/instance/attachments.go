package instance

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// syncAttachments gives a ready launcher one attachment pod with all hot-plugged volumes (kubevirt.md#hot-plugged-volumes).
// The volumes of a pod cannot change, so each change of the volumes needs a new pod.
func (p *reconciliation) syncAttachments() fakekit.Plan {
	wanted := hotplug.Wanted(p.vmi)
	current, old := p.attachments()
	lacksPod := current == nil && len(wanted) > 0
	if !lacksPod && len(old) == 0 {
		return p.finish(nil)
	}
	if err := p.checkClaims(wanted); err != nil {
		return p.finish(&syncError{claimNotReady, err})
	}
	obsolete := p.obsolete(current, old)
	isStarting := func(pod *facts.Pod) bool { return pod.Phase != corev1.PodRunning && !pod.Final() }
	if !lacksPod || slices.ContainsFunc(old, isStarting) {
		return p.deleteAttachments(obsolete, p.finish)
	}
	p.pods.ExpectCreations(p.key, 1, p.Gate.Elapsed())
	return fakekit.Then(hotplug.CreatePod(p.Fake, p.pod, wanted, nil), func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.pods.CreationObserved(p.key)
			return p.finish(&syncError{failedCreatePod, fmt.Errorf("creating an attachment pod: %w", failed)})
		}
		return p.deleteAttachments(obsolete, p.finish)
	})
}

// attachments returns the launcher's attachment pod that has exactly the wanted volumes, or nil, and the pods with other
// volumes, newest first. Only newer versions replace a pod while it is being deleted.
func (p *reconciliation) attachments() (current *facts.Pod, old []*facts.Pod) {
	for _, pod := range hotplug.PodsOf(p.Pods, p.pod) {
		switch {
		case !maps.Equal(hotplug.InPod(pod), hotplug.Wanted(p.vmi)):
			old = append(old, pod)
		case !p.Head || !pod.Deleting:
			current = pod
		}
	}
	return current, old
}

// obsolete returns the old attachment pods that can be deleted. The newest running pod stays until its successor runs.
// Newer versions keep that pod only if the guest still needs one of the pod's volumes.
func (p *reconciliation) obsolete(current *facts.Pod, old []*facts.Pod) []*facts.Pod {
	successorRuns := current != nil && current.Phase == corev1.PodRunning
	needsFallback := !successorRuns && len(hotplug.Wanted(p.vmi)) > 0
	var pods []*facts.Pod
	for _, pod := range old {
		awaitsUnmount := p.awaitsUnmount(pod)
		isWorthKeeping := !p.Head || awaitsUnmount || p.holdsWantedVolume(pod)
		switch {
		case needsFallback && isWorthKeeping && pod.Phase == corev1.PodRunning && !pod.Deleting:
			needsFallback = false
		case !awaitsUnmount:
			pods = append(pods, pod)
		}
	}
	return pods
}

// awaitsUnmount reports whether a pod holds a removed volume that virt-handler has not unmounted yet.
func (p *reconciliation) awaitsUnmount(pod *facts.Pod) bool {
	return slices.ContainsFunc(hotplug.Statuses(p.vmi), func(status kubevirtv1.VolumeStatus) bool {
		return hotplug.IsMounted(status) && hotplug.InPod(pod).Has(status.Name) && !hotplug.Wanted(p.vmi).Has(status.Name)
	})
}

func (p *reconciliation) holdsWantedVolume(pod *facts.Pod) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(hotplug.InPod(pod))), hotplug.Wanted(p.vmi).Has)
}

// orphanedAttachments returns the attachment pods of terminated launchers, such as the source of a finished migration.
func (p *reconciliation) orphanedAttachments() []*facts.Pod {
	var orphans []*facts.Pod
	for _, pod := range p.PodsOf(p.vmi) {
		if pod.Final() {
			orphans = append(orphans, hotplug.PodsOf(p.Pods, pod)...)
		}
	}
	return orphans
}

// deleteAttachments deletes the pods without a grace period, up to the first failure, and continues with next.
func (p *reconciliation) deleteAttachments(pods []*facts.Pod, next func(*syncError) fakekit.Plan) fakekit.Plan {
	if len(pods) == 0 {
		return next(nil)
	}
	pod := pods[0]
	if pod.Deleting {
		return p.deleteAttachments(pods[1:], next)
	}
	p.pods.ExpectDeletion(p.key, pod.Key(), p.Gate.Elapsed())
	var noGrace int64
	w := p.Delete(pod.Ref, "", &noGrace)
	w.Ignore = nil
	return fakekit.Then(w, func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.pods.DeletionObserved(p.key, pod.Key())
			return next(&syncError{failedDeletePod, fmt.Errorf("deleting the attachment pod %s: %w", pod.Key(), failed)})
		}
		return p.deleteAttachments(pods[1:], next)
	})
}
