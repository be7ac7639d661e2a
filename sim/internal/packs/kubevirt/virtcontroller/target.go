package virtcontroller

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

// Requeue delays for a pending migration (kubevirt.md#migration-phases).
const (
	retryBusy  = time.Second     // other pod creations are pending, or the VMI has more than one active pod
	retryLimit = 5 * time.Second // a limit of parallel migrations is reached
)

// syncTargetPod creates the target pod once nothing blocks it. It checks the preconditions in the
// same order as KubeVirt.
func (p *reconciliation) syncTargetPod() {
	source := p.CurrentPod(p.vmi)
	if source == nil || p.m.Deleting {
		return
	}
	if left := p.backoffLeft(); left > 0 {
		p.queue.AddAfter(p.key, left, "migration back-off")
		return
	}
	if p.creations.AnyOpen(p.Gate.Elapsed()) {
		p.queue.AddAfter(p.key, retryBusy, "other target pods are being created")
		return
	}
	if p.LivePods(p.vmi) > 1 {
		p.queue.AddAfter(p.key, retryBusy, "more than one active pod")
		return
	}
	if p.limitReached() {
		p.queue.AddAfter(p.key, retryLimit, "limit of parallel migrations")
		return
	}
	if p.vmi.Phase != facts.PhaseRunning {
		return
	}
	p.createPod(p.targetPod(source).Create(p.Fake))
}

// limitReached reports whether too many migrations are in progress (kubevirt.md#migration-limits).
// It counts unfinished migrations past Pending, and pending ones that have a target pod.
func (p *reconciliation) limitReached() bool {
	running, outbound := 0, 0
	for _, m := range p.Migrations.List() {
		if m.Key() == p.key || !p.underWay(m) {
			continue
		}
		running++
		if vmi := p.VMIs.Get(cache.InstanceKey(m)); vmi != nil && vmi.NodeName == p.vmi.NodeName {
			outbound++
		}
	}
	return running >= p.PerCluster || outbound >= p.PerNode
}

func (c *Controller) underWay(m *facts.Migration) bool {
	if m.Phase == facts.PhasePending {
		vmi := c.VMIs.Get(cache.InstanceKey(m))
		return vmi != nil && c.TargetOf(m, vmi) != nil
	}
	return m.TargetCreated()
}

// backoffUnit is the delay after one failed migration. It doubles with each consecutive failure.
const backoffUnit = 20 * time.Second

// backoffLeft returns how much longer the migration must wait because earlier migrations of the VMI
// failed. Only migrations caused by an eviction or a workload update wait.
func (p *reconciliation) backoffLeft() time.Duration {
	if !automatic(p.m) {
		return 0
	}
	var wait time.Duration
	var last time.Time
	for i, m := range p.newestFirst() {
		if i == 0 {
			last = failedAt(m)
		}
		if m.Phase == facts.PhaseSucceeded {
			break
		}
		if m.Phase != facts.PhaseFailed || m.Deleting {
			continue
		}
		wait = max(2*wait, backoffUnit)
	}
	return wait - p.Gate.Wall().Sub(last)
}

func automatic(m *facts.Migration) bool {
	return fakekit.Field(m.Content(), "metadata", "annotations", facts.AnnotationEvacuation) != nil ||
		fakekit.Field(m.Content(), "metadata", "annotations", facts.AnnotationWorkloadUpdate) != nil
}

// newestFirst returns the VMI's other automatic migrations, newest first.
func (p *reconciliation) newestFirst() []*facts.Migration {
	others := slices.DeleteFunc(p.MigrationsOf(cache.InstanceKey(p.m)), func(m *facts.Migration) bool {
		return m.UID == p.m.UID || !automatic(m)
	})
	sortByAge(others)
	slices.Reverse(others)
	return others
}

// sortByAge sorts migrations oldest first, and by name within the same second.
func sortByAge(list []*facts.Migration) {
	slices.SortStableFunc(list, func(a, b *facts.Migration) int {
		if n := a.Created.Compare(b.Created); n != 0 {
			return n
		}
		return strings.Compare(a.Ref.Name, b.Ref.Name)
	})
}

func failedAt(m *facts.Migration) time.Time {
	for _, t := range fakekit.Items(m.Content(), "status", "phaseTransitionTimestamps") {
		if fakekit.String(t, "phase") == facts.PhaseFailed {
			return fakekit.Time(t, "phaseTransitionTimestamp")
		}
	}
	return m.Created
}

// createPod adds a write that creates a pod of the migration, and expects the pod's event.
func (p *reconciliation) createPod(w fakekit.Write) {
	key := p.key
	p.creations.ExpectCreations(key, 1, p.Gate.Elapsed())
	w.Then = func(err error) {
		if err != nil {
			p.creations.CreationObserved(key)
		}
	}
	p.do(w)
}

// targetPod returns a launcher pod like the source pod, but barred from the source's host. The
// VMI's node selector takes precedence over the migration's addedNodeSelector.
func (p *reconciliation) targetPod(source *facts.Pod) *launcher.Template {
	container, image := facts.Compute, ""
	for _, c := range fakekit.Items(source.Content(), "spec", "containers") {
		if name := fakekit.String(c, "name"); facts.IsCompute(name) {
			container, image = name, fakekit.String(c, "image")
		}
	}
	t := launcher.Render(p.vmi, container, image)
	t.Labels[facts.LabelMigrationUID] = p.m.UID
	t.Annotations[facts.AnnotationMigrationName] = p.m.Ref.Name
	selector := fakekit.Map(t.Spec, "nodeSelector")
	for key, value := range fakekit.Map(p.m.Content(), "spec", "addedNodeSelector") {
		if _, taken := selector[key]; !taken {
			selector[key] = value
		}
	}
	t.Avoid()
	return t
}
