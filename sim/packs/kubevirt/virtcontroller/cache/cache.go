// Package cache holds what virt-controller has seen of the cluster: one informer a
// kind, shared by its controllers, each as stale as its own watch
// (kubevirt.md#informers).
//
// It knows standin and facts.
package cache

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/packs/kubevirt/facts"
)

// Options are what may be set of virt-controller.
type Options struct {
	// Stock is not Deckhouse's fork (kubevirt.md#deckhouses-fork).
	Stock bool `setting:"kubevirt.flavour" words:"fork,stock" about:"Deckhouse's fork of KubeVirt, or KubeVirt as released"`
	// Head is a newer KubeVirt than v1.6.2:
	// what ended migrations leave behind, expectations that come back when they expire, RestartRequired
	// that goes with its cause.
	Head bool `setting:"kubevirt.version" words:"v1.6.2,head" about:"the version: the one that the fork was made from, or a newer one"`
	// Stage is the roll-out strategy (kubevirt.md#live-updates).
	Stage bool `setting:"kubevirt.vmRolloutStrategy" words:"LiveUpdate,Stage" about:"what becomes of a changed template: it is carried over to a running instance where that is possible, or waits for the next start"`

	Latency    time.Duration `setting:"virt-controller.latency" pace:"true" about:"how long virt-controller takes from an event to the first write"`
	PerCluster int           `setting:"virt-controller.parallelMigrationsPerCluster" about:"migrations that may be under way at a time"`
	PerNode    int           `setting:"virt-controller.parallelOutboundMigrationsPerNode" about:"migrations away from one node that may be under way at a time"`
}

// Fork says whether it is Deckhouse's fork (kubevirt.md#deckhouses-fork).
func (o Options) Fork() bool { return !o.Stock }

// A Cache is what the controllers of the process share: what it has seen, and how it
// was started.
type Cache struct {
	*standin.StandIn
	Options
	VMs        *standin.View[facts.VM]
	VMIs       *standin.View[facts.VMI]
	Pods       *standin.View[facts.Pod]
	Migrations *standin.View[facts.Migration]
	Revisions  *standin.View[facts.Revision]
	Nodes      *standin.View[corev1.Node]
}

// Handlers are called after a change of the cache.
type Handlers struct {
	VM        func(standin.Event[facts.VM])
	VMI       func(standin.Event[facts.VMI])
	Pod       func(standin.Event[facts.Pod])
	Migration func(standin.Event[facts.Migration])
	Node      func(standin.Event[corev1.Node])
}

const (
	byInstance  = "instance"
	byOwner     = "owner"
	byMigration = "migration"
)

// Open starts the informers. It fails if the server does not serve a kind.
func (c *Cache) Open(h Handlers) (err error) {
	s := c.StandIn
	watch(s, &err, &c.Migrations, facts.KindMigration, "", facts.ReadMigration, h.Migration)
	watch(s, &err, &c.VMIs, facts.KindVMI, "", facts.ReadVMI, h.VMI)
	// The informer sees pods with this label only.
	watch(s, &err, &c.Pods, standin.KindPod, facts.LabelApp, facts.ReadPod, h.Pod)
	watch(s, &err, &c.VMs, facts.KindVM, "", facts.ReadVM, h.VM)
	watch(s, &err, &c.Revisions, facts.KindRevision, "", facts.ReadRevision, nil)
	watch(s, &err, &c.Nodes, standin.KindNode, "", apiserver.As[corev1.Node], h.Node)
	if err != nil {
		return err
	}
	c.Migrations.Index(byInstance, InstanceKey)
	c.Pods.Index(byOwner, func(p *facts.Pod) string { return facts.InstanceUID(&p.Pod) })
	c.Pods.Index(byMigration, func(p *facts.Pod) string { return p.Label(facts.LabelMigrationUID) })
	c.Revisions.Index(byOwner, func(r *facts.Revision) string { return r.OwnerUID })
	return nil
}

// watch opens one view, unless an earlier one failed.
func watch[T any](s *standin.StandIn, err *error, view **standin.View[T], kind, label string,
	read func(engine.Revision) *T, handle func(standin.Event[T])) {
	if *err == nil {
		*view, *err = standin.Watch(s, kind, apiserver.WatchOptions{LabelSelector: label}, read, handle)
	}
}

// InstanceKey is the key of the instance that a migration moves.
func InstanceKey(m *facts.Migration) string { return m.Sibling(m.VMIName) }

// MigrationsOf are the migrations of an instance, given by its key.
func (c *Cache) MigrationsOf(instance string) []*facts.Migration {
	return c.Migrations.By(byInstance, instance)
}

// PodsOf are all pods that an instance owns, ended ones included.
func (c *Cache) PodsOf(vmi *facts.VMI) []*facts.Pod { return c.Pods.By(byOwner, vmi.UID) }

// RevisionsOf are the ControllerRevisions of a virtual machine.
func (c *Cache) RevisionsOf(vm *facts.VM) []*facts.Revision { return c.Revisions.By(byOwner, vm.UID) }

// TargetOf finds the target pod of a migration; nil if there is none.
func (c *Cache) TargetOf(m *facts.Migration, vmi *facts.VMI) *facts.Pod {
	for _, p := range c.Pods.By(byMigration, m.UID) {
		if p.Label(facts.LabelCreatedBy) == vmi.UID && p.Label(facts.LabelApp) == facts.Launcher {
			return p
		}
	}
	return nil
}

// CurrentPod is the pod in which an instance runs: the newest owned one on its
// node, or the newest of all while it has no node.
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

// InstanceOf is the instance that a pod belongs to, if it was seen.
func (c *Cache) InstanceOf(pod *facts.Pod) *facts.VMI {
	name := pod.Label(facts.LabelVMName)
	if name == "" {
		name = pod.Annotation(facts.AnnotationDomain)
	}
	vmi := c.VMIs.Get(pod.Sibling(name))
	if vmi == nil || vmi.UID != facts.InstanceUID(&pod.Pod) {
		return nil
	}
	return vmi
}

// OwnerVM is the virtual machine that owns an instance, if it was seen.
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
