package machine

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// start clears RestartRequired, stores the working copy's template in a ControllerRevision, and
// creates the VMI from that template.
func (p *reconciliation) start(strategy string) fakekit.Plan {
	fakekit.RemoveCondition(p.content, conditionRestartRequired)
	writes, revision := p.revise()
	return fakekit.Plan{Writes: writes, Next: func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return p.updateStatus(&syncError{failedCreate, fmt.Errorf("failure while starting VMI: %w", failed)})
		}
		return p.createInstance(strategy, revision)
	}}
}

func (p *reconciliation) createInstance(strategy, revision string) fakekit.Plan {
	p.expected.ExpectCreations(p.key, 1, p.Gate.Elapsed())
	ref := engine.Ref{Kind: facts.KindVMI, Namespace: p.vm.Ref.Namespace, Name: p.vm.Ref.Name}
	return fakekit.Then(p.Create(ref, p.instance(strategy, revision)), func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.expected.CreationObserved(p.key)
			return p.updateStatus(&syncError{failedCreate, fmt.Errorf("failure while starting VMI: %w", failed)})
		}
		return p.afterRunStrategy()
	})
}

// instance returns the VMI to create, including what KubeVirt's webhooks would add: their
// finalizer, the phase Pending and the hotplug limits.
func (p *reconciliation) instance(strategy, revision string) map[string]any {
	template := fakekit.Map(p.content, "spec", "template")
	meta := map[string]any{}
	maps.Copy(meta, fakekit.Map(template, "metadata"))
	delete(meta, "generateName")
	delete(meta, "creationTimestamp")
	annotations := map[string]any{}
	maps.Copy(annotations, fakekit.Map(meta, "annotations"))
	annotations[facts.AnnotationGeneration] = strconv.FormatInt(generationOf(p.content), 10)
	if strategy == facts.RunWaitAsReceiver {
		annotations[facts.AnnotationReceiver] = "true"
	}
	meta["name"], meta["namespace"] = p.vm.Ref.Name, p.vm.Ref.Namespace
	meta["annotations"] = annotations
	meta["ownerReferences"] = []any{fakekit.ControllerRef("kubevirt.io/v1", &p.vm.Meta)}
	meta["finalizers"] = []any{facts.FinalizerVM, facts.FinalizerVMI}
	content := map[string]any{
		"apiVersion": "kubevirt.io/v1", "kind": facts.KindVMI, "metadata": meta,
		"spec":   maps.Clone(fakekit.Map(template, "spec")),
		"status": map[string]any{"virtualMachineRevisionName": revision},
	}
	facts.EnterPhase(content, facts.PhasePending, p.Gate.Wall())
	setLimits(content, !p.Stage)
	return content
}

// generationOf returns a VM's metadata.generation.
func generationOf(content map[string]any) int64 {
	n, _ := fakekit.Int(content, "metadata", "generation")
	return n
}

// stop deletes the VMI, unless it is already being deleted, and clears RestartRequired. v1.6.2 also
// deletes the start revision and ignores any error from that.
func (p *reconciliation) stop(next func(*syncError) fakekit.Plan) fakekit.Plan {
	if p.vmi.Deleting {
		return next(nil)
	}
	key := p.vmi.Key()
	p.expected.ExpectDeletion(p.key, key, p.Gate.Elapsed())
	w := p.Delete(p.vmi.Ref, "", nil)
	w.Ignore = nil
	return fakekit.Then(w, func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			p.expected.DeletionObserved(p.key, key)
			return next(&syncError{failedDelete, fmt.Errorf("failure attempting to delete VMI: %w", failed)})
		}
		fakekit.RemoveCondition(p.content, conditionRestartRequired)
		var drop []fakekit.Write
		if !p.Head {
			drop = p.dropRevisions()
		}
		return fakekit.Plan{Writes: drop, Next: func(*apiserver.Object, error) fakekit.Plan { return next(nil) }}
	})
}

// hotplugRatio is the default factor by which a guest's CPU sockets and memory may grow.
const hotplugRatio = 4

// setLimits sets the fields that KubeVirt's webhook computes for a new VMI: the CPU and memory
// hotplug limits, the memory request, and the guest's memory status.
func setLimits(vmi map[string]any, plug bool) {
	domain := fakekit.Map(vmi, "spec", "domain")
	if sockets, ok := fakekit.Int(domain, "cpu", "sockets"); ok && plug && fakekit.Field(domain, "cpu", "maxSockets") == nil {
		fakekit.Set(vmi, sockets*hotplugRatio, "spec", "domain", "cpu", "maxSockets")
	}
	guest := fakekit.String(domain, "memory", "guest")
	if guest == "" {
		return
	}
	if plug && fakekit.Field(domain, "memory", "maxGuest") == nil {
		q := quantity(guest)
		limit := resource.NewQuantity(q.Value()*hotplugRatio, q.Format)
		fakekit.Set(vmi, limit.String(), "spec", "domain", "memory", "maxGuest")
	}
	if fakekit.String(domain, "resources", "requests", "memory") == "" {
		fakekit.Set(vmi, guest, "spec", "domain", "resources", "requests", "memory")
	}
	fakekit.Set(vmi, map[string]any{"guestAtBoot": guest, "guestCurrent": guest, "guestRequested": guest}, "status", "memory")
}

// The start back-off is base·n² whole seconds plus a jitter of up to half of that, limited to the
// cap (kubevirt.md#start-back-off).
const (
	startBackoffBase = 10 // in seconds: max(startBackoffCap/30, 10)
	startBackoffCap  = 300
)

// startBackoff returns how many seconds to wait after the nth consecutive failed start.
func startBackoff(n int, random *rand.Rand) int {
	delay := startBackoffBase * n * n
	return min(delay+random.IntN(delay/2+1), startBackoffCap)
}

// startBackoffLeft returns how much longer a start must wait. The result is in whole seconds, like
// the timestamps it is computed from.
func startBackoffLeft(vm map[string]any, now time.Time) time.Duration {
	retry := fakekit.Time(vm, "status", "startFailure", "retryAfterTimestamp")
	if retry.IsZero() {
		return 0
	}
	return max(0, time.Duration(retry.Unix()-now.Unix())*time.Second)
}

// syncStartFailure counts, once each, the VMIs that ended without ever running. A VMI that ran
// resets the count, as does a strategy that does not retry.
func (p *reconciliation) syncStartFailure() {
	strategy, _ := facts.RunStrategy(p.content) // an invalid strategy would have ended the reconcile earlier
	switch {
	case everRan(p.vmi) || !retries(strategy):
		fakekit.Remove(p.content, "status", "startFailure")
		return
	case p.vmi == nil || !p.vmi.Final():
		return
	case fakekit.String(p.content, "status", "startFailure", "lastFailedVMIUID") == p.vmi.UID:
		return
	}
	count, _ := fakekit.Int(p.content, "status", "startFailure", "consecutiveFailCount")
	delay := startBackoff(int(count)+1, p.Gate.Rand())
	fakekit.Set(p.content, map[string]any{
		"consecutiveFailCount": count + 1,
		"lastFailedVMIUID":     p.vmi.UID,
		"retryAfterTimestamp":  fakekit.Timestamp(p.Gate.Wall().Add(time.Duration(delay) * time.Second)),
	}, "status", "startFailure")
}

// retries reports whether failed starts are counted under a strategy, because it restarts the VM
// automatically.
func retries(strategy string) bool {
	return strategy == facts.RunAlways || strategy == facts.RunRerunOnFailure || strategy == facts.RunOnce
}

// everRan reports whether the VMI has ever been in phase Running.
func everRan(vmi *facts.VMI) bool {
	if vmi == nil {
		return false
	}
	for _, t := range fakekit.Items(vmi.Content(), "status", "phaseTransitionTimestamps") {
		if fakekit.String(t, "phase") == facts.PhaseRunning {
			return true
		}
	}
	return false
}
