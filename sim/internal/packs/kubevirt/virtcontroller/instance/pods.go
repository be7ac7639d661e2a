package instance

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

// Reasons for the Synchronized condition.
const (
	failedCreatePod = "FailedCreate"
	failedDeletePod = "FailedDelete"
)

// keepFailed is how many failed launcher pods per VMI Deckhouse's KubeVirt fork keeps.
const keepFailed = 3

// sync creates or deletes the VMI's pods. The status is written afterwards.
func (p *reconciliation) sync() fakekit.Plan {
	switch {
	case p.vmi.Deleting:
		return p.deletePods(p.deletable())
	case p.vmi.Final():
		return p.deleteAttachments(hotplug.PodsOf(p.Pods, p.pod), p.finish)
	}
	// As in KubeVirt, an orphan that cannot be deleted does not fail the reconcile.
	return p.deleteAttachments(p.orphanedAttachments(), func(*syncError) fakekit.Plan { return p.deleteFailed(p.surplus()) })
}

// deletable returns the pods that a VMI being deleted still has to delete. It skips pods that are
// already being deleted, until they have terminated.
func (p *reconciliation) deletable() []*facts.Pod {
	return slices.DeleteFunc(p.PodsOf(p.vmi), func(pod *facts.Pod) bool { return pod.Deleting && !pod.Final() })
}

// deletePods deletes the pods one by one. Each expectation overwrites the previous one, so the
// controller waits only for the last deletion (kubevirt.md#expectations).
func (p *reconciliation) deletePods(pods []*facts.Pod) fakekit.Plan {
	if len(pods) == 0 {
		return p.finish(nil)
	}
	pod := pods[0]
	p.Controller.pods.ExpectDeletion(p.key, pod.Key(), p.Gate.Elapsed())
	w := p.Delete(pod.Ref, "", nil)
	w.Ignore = nil
	return fakekit.Then(w, func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.Controller.pods.DeletionObserved(p.key, pod.Key())
		}
		if failed != nil && !apierrors.IsNotFound(failed) {
			return p.finish(&syncError{failedDeletePod, fmt.Errorf("failed to delete pod: %w", failed)})
		}
		return p.deletePods(pods[1:])
	})
}

// surplus returns the failed launcher pods beyond those that Deckhouse's KubeVirt fork keeps,
// newest first.
func (p *reconciliation) surplus() []*facts.Pod {
	if !p.Fork() {
		return nil
	}
	failed := slices.DeleteFunc(p.PodsOf(p.vmi), func(pod *facts.Pod) bool { return pod.Phase != facts.PhaseFailed })
	if len(failed) <= keepFailed {
		return nil
	}
	slices.SortStableFunc(failed, func(a, b *facts.Pod) int { return b.Created.Compare(a.Created) })
	return failed[keepFailed:]
}

func (p *reconciliation) deleteFailed(pods []*facts.Pod) fakekit.Plan {
	if len(pods) == 0 {
		return p.syncLauncher()
	}
	var now int64
	w := p.Delete(pods[0].Ref, "", &now)
	w.Ignore = nil
	return fakekit.Then(w, func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return p.finish(&syncError{failedDeletePod, fmt.Errorf("failed to delete error pods: %w", failed)})
		}
		return p.deleteFailed(pods[1:])
	})
}

func (p *reconciliation) syncLauncher() fakekit.Plan {
	if p.pod != nil && p.pod.Ready {
		return p.syncAttachments()
	}
	return p.createPod()
}

var errMigrating = errors.New("active migration exists")

// createPod creates the launcher pod if there is none and the phase shows that there never was one.
// A launcher is never recreated (kubevirt.md#unschedulable-vms).
func (p *reconciliation) createPod() fakekit.Plan {
	if p.pod != nil || !p.vmi.Unprocessed() || p.vmi.Annotation(facts.AnnotationReceiver) == "true" {
		return p.finish(nil)
	}
	if failure := p.checkLauncherClaims(); failure != nil || p.awaitsImport() {
		return p.finish(failure)
	}
	for _, m := range p.MigrationsOf(p.key) {
		if !m.Final() {
			return p.finish(&syncError{failedCreatePod, errMigrating})
		}
	}
	p.Controller.pods.ExpectCreations(p.key, 1, p.Gate.Elapsed())
	w := launcher.Render(p.vmi, p.container(), "").Create(p.Fake)
	return fakekit.Then(w, func(created *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.Controller.pods.CreationObserved(p.key)
			return p.finish(&syncError{failedCreatePod, fmt.Errorf("failed to create virtual machine pod: %w", failed)})
		}
		p.pod = facts.ReadPod(created)
		return p.finish(nil)
	})
}

func (p *reconciliation) container() string {
	if p.Fork() {
		return facts.ForkCompute
	}
	return facts.Compute
}

// labelPod returns the write that copies the VMI's node label to its pod, if one is needed.
func (p *reconciliation) labelPod() (fakekit.Write, bool) {
	if p.pod == nil || p.pod.Label(facts.LabelNodeName) == p.vmi.Label(facts.LabelNodeName) {
		return fakekit.Write{}, false
	}
	labels := map[string]any{}
	maps.Copy(labels, fakekit.Map(p.pod.Content(), "metadata", "labels"))
	if node := p.vmi.Label(facts.LabelNodeName); node != "" {
		labels[facts.LabelNodeName] = node
	} else {
		delete(labels, facts.LabelNodeName)
	}
	return p.PatchJSON(p.pod.Ref, fakekit.Replace("/metadata/labels", fakekit.Field(p.pod.Content(), "metadata", "labels"), labels), ""), true
}
