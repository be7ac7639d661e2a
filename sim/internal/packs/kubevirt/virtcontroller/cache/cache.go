// Package cache holds virt-controller's view of the cluster. There is one informer per kind, shared by all its controllers,
// and each can be stale independently of the others (kubevirt.md#informers).
//
// It depends on packages fakekit, facts and hotplug.
package cache

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// Options configures virt-controller.
type Options struct {
	// Stock selects upstream KubeVirt instead of Deckhouse's fork (kubevirt.md#deckhouses-fork).
	Stock bool `setting:"kubevirt.flavour" words:"fork,stock" about:"which KubeVirt to simulate: Deckhouse's fork or the upstream release"`
	// Head selects a KubeVirt newer than v1.6.2. Newer versions clean up after finished migrations,
	// requeue a key when its expectations expire, and clear RestartRequired when its cause is gone.
	Head bool `setting:"kubevirt.version" words:"v1.6.2,head" about:"the KubeVirt version: the one that the fork is based on, or a newer one"`
	// Stage selects the rollout strategy Stage instead of LiveUpdate (kubevirt.md#live-updates).
	Stage bool `setting:"kubevirt.vmRolloutStrategy" words:"LiveUpdate,Stage" about:"when a template change takes effect: immediately on the running VMI where possible, or at the next start"`

	Latency    time.Duration `setting:"virt-controller.latency" pace:"true" about:"how long virt-controller takes from an event to the first write"`
	PerCluster int           `setting:"virt-controller.parallelMigrationsPerCluster" about:"the maximum number of concurrent migrations in the cluster"`
	PerNode    int           `setting:"virt-controller.parallelOutboundMigrationsPerNode" about:"the maximum number of concurrent migrations away from one node"`
}

// Fork reports whether Deckhouse's fork is simulated (kubevirt.md#deckhouses-fork).
func (o Options) Fork() bool { return !o.Stock }

// A Cache holds what virt-controller's controllers share: the informer caches and the options.
type Cache struct {
	*fakekit.Fake
	Options
	VMs        *fakekit.View[facts.VM]
	VMIs       *fakekit.View[facts.VMI]
	Pods       *fakekit.View[facts.Pod]
	Migrations *fakekit.View[facts.Migration]
	Revisions  *fakekit.View[facts.Revision]
	Nodes      *fakekit.View[corev1.Node]
	Storage    Storage
}

// Handlers are the callbacks that run after the cache changes.
type Handlers struct {
	VM         func(fakekit.Event[facts.VM])
	VMI        func(fakekit.Event[facts.VMI])
	Pod        func(fakekit.Event[facts.Pod])
	Migration  func(fakekit.Event[facts.Migration])
	Node       func(fakekit.Event[corev1.Node])
	DataVolume func(fakekit.Event[facts.DataVolume])
	// Claim gets the key of a claim that is not being deleted.
	Claim func(key string)
}

const (
	byInstance  = "instance"
	byOwner     = "owner"
	byMigration = "migration"
)

// Open starts the informers. It fails if the API server does not serve one of the kinds.
func (c *Cache) Open(h Handlers) (err error) {
	s := c.Fake
	c.Storage = Storage{fake: s, handlers: h}
	watch(s, &err, &c.Migrations, facts.KindMigration, "", facts.ReadMigration, h.Migration)
	watch(s, &err, &c.VMIs, facts.KindVMI, "", facts.ReadVMI, h.VMI)
	// The pod informer watches only pods with this label.
	watch(s, &err, &c.Pods, fakekit.KindPod, facts.LabelApp, facts.ReadPod, h.Pod)
	watch(s, &err, &c.VMs, facts.KindVM, "", facts.ReadVM, h.VM)
	watch(s, &err, &c.Revisions, facts.KindRevision, "", facts.ReadRevision, nil)
	watch(s, &err, &c.Nodes, fakekit.KindNode, "", apiserver.As[corev1.Node], h.Node)
	if err != nil {
		return err
	}
	c.Migrations.Index(byInstance, InstanceKey)
	c.Pods.Index(byOwner, func(p *facts.Pod) string { return facts.InstanceUID(&p.Pod) })
	c.Pods.Index(byMigration, func(p *facts.Pod) string { return p.Label(facts.LabelMigrationUID) })
	hotplug.IndexPods(c.Pods)
	c.Revisions.Index(byOwner, func(r *facts.Revision) string { return r.OwnerUID })
	return nil
}

// watch starts the informer cache of one kind. It does nothing if *err is already set.
func watch[T any](s *fakekit.Fake, err *error, view **fakekit.View[T], kind, label string,
	read func(engine.Revision) *T, handle func(fakekit.Event[T])) {
	if *err == nil {
		*view, *err = fakekit.Watch(s, kind, apiserver.WatchOptions{LabelSelector: label}, read, handle)
	}
}

// InstanceKey returns the key of the VMI that a migration moves.
func InstanceKey(m *facts.Migration) string { return m.Sibling(m.VMIName) }

// MigrationsOf returns the migrations of the VMI with the given key.
func (c *Cache) MigrationsOf(instance string) []*facts.Migration {
	return c.Migrations.By(byInstance, instance)
}

// PodsOf returns all pods that a VMI owns, including terminated ones.
func (c *Cache) PodsOf(vmi *facts.VMI) []*facts.Pod { return c.Pods.By(byOwner, vmi.UID) }

// LivePods counts the pods of a VMI that have not terminated.
func (c *Cache) LivePods(vmi *facts.VMI) int {
	return len(slices.DeleteFunc(c.PodsOf(vmi), func(pod *facts.Pod) bool { return pod.Final() }))
}

// RevisionsOf returns the ControllerRevisions of a VM.
func (c *Cache) RevisionsOf(vm *facts.VM) []*facts.Revision { return c.Revisions.By(byOwner, vm.UID) }

// TargetOf returns the target pod of a migration, or nil.
func (c *Cache) TargetOf(m *facts.Migration, vmi *facts.VMI) *facts.Pod {
	for _, p := range c.Pods.By(byMigration, m.UID) {
		if p.Label(facts.LabelCreatedBy) == vmi.UID && p.Label(facts.LabelApp) == facts.Launcher {
			return p
		}
	}
	return nil
}

// CurrentPod returns the pod that a VMI runs in. That is its newest pod on its node, or its newest
// pod of all while it has no node.
func (c *Cache) CurrentPod(vmi *facts.VMI) *facts.Pod {
	var newest *facts.Pod
	for _, p := range c.PodsOf(vmi) {
		if vmi.NodeName != "" && p.NodeName != vmi.NodeName {
			continue
		}
		if newest == nil || p.Created.After(newest.Created) {
			newest = p
		}
	}
	return newest
}

// InstanceOf returns the VMI that owns a pod, or nil if it is not in the cache. An attachment pod belongs to its launcher's VMI.
func (c *Cache) InstanceOf(pod *facts.Pod) *facts.VMI {
	if owner := hotplug.LauncherOf(c.Pods, pod); owner != nil {
		pod = owner
	}
	vmi := c.VMIs.Get(pod.Sibling(facts.InstanceName(&pod.Pod)))
	if vmi == nil || vmi.UID != facts.InstanceUID(&pod.Pod) {
		return nil
	}
	return vmi
}

// OwnerVM returns the VM that owns a VMI, or nil if it is not in the cache.
func (c *Cache) OwnerVM(vmi *facts.VMI) *facts.VM {
	if vmi.Owner.Kind != facts.KindVM {
		return nil
	}
	vm := c.VMs.Get(vmi.Sibling(vmi.Owner.Name))
	if vm == nil || vm.UID != vmi.Owner.UID {
		return nil
	}
	return vm
}
