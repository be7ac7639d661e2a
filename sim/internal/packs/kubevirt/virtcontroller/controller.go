package virtcontroller

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/instance"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/machine"
)

// ProcessName is the name of virt-controller's process.
const ProcessName = "virt-controller"

// Default values for Options.
const (
	// DefaultLatency produces the measured gap of 13 ms between a migration's phases
	// (kubevirt.md#measured-times).
	DefaultLatency = 10 * time.Millisecond
	// KubeVirt's own defaults (kubevirt.md#migration-limits).
	DefaultPerCluster = 5
	DefaultPerNode    = 2
)

// migrationWorkers is the number of workers for the migration queue
// (kubevirt.md#queues-and-workers).
const migrationWorkers = 3

// Options configures the controller.
type Options = cache.Options

// A Controller is one running virt-controller.
type Controller struct {
	*cache.Cache
	queue     *fakekit.Queue // work queue of migration keys
	machines  *machine.Controller
	instances *instance.Controller
	evacuator *evacuator
	// creations tracks the expected target pod creations, by migration key.
	creations fakekit.Expectations
	// handedOff holds the UIDs of migrations handed to virt-handler, to cover the time until the
	// cached VMI shows the hand-off. It is lost on restart.
	handedOff map[string]bool
}

// New starts a controller.
func New(h fakekit.Host, o Options) (*Controller, error) {
	c := &Controller{
		Cache:     &cache.Cache{Fake: fakekit.New(h, ProcessName), Options: o},
		creations: fakekit.Expectations{}, handedOff: map[string]bool{},
	}
	c.queue = c.NewQueue(fakekit.QueueOptions{Kind: facts.KindMigration, Latency: o.Latency, Workers: migrationWorkers}, c.reconcile)
	c.instances = instance.New(c.Cache)
	c.machines = machine.New(c.Cache)
	c.evacuator = newEvacuator(c.Cache)
	return c, c.Open(cache.Handlers{
		VM:         c.machines.VMChanged,
		VMI:        c.instanceChanged,
		Pod:        c.podChanged,
		Migration:  c.migrationChanged,
		Node:       c.instances.NodeChanged,
		Claim:      c.instances.ClaimChanged,
		DataVolume: c.dataVolumeChanged,
	})
}

func (c *Controller) migrationChanged(ev fakekit.Event[facts.Migration]) {
	c.queue.Add(ev.Key)
	c.evacuator.migrationChanged(ev)
}

func (c *Controller) instanceChanged(ev fakekit.Event[facts.VMI]) {
	c.instances.VMIChanged(ev)
	c.machines.VMIChanged(ev)
	c.evacuator.enqueue(ev.New)
	for _, m := range c.MigrationsOf(ev.Key) {
		c.queue.Add(m.Key())
	}
}

func (c *Controller) dataVolumeChanged(ev fakekit.Event[facts.DataVolume]) {
	c.instances.ClaimChanged(ev.Key)
	c.machines.DataVolumeChanged(ev.Key)
}

func (c *Controller) podChanged(ev fakekit.Event[facts.Pod]) {
	pod := ev.New
	if pod == nil {
		pod = ev.Old
	}
	if name := pod.Annotation(facts.AnnotationMigrationName); name != "" {
		key := pod.Sibling(name)
		if ev.Old == nil {
			c.creations.CreationObserved(key)
		}
		c.queue.Add(key)
	}
	c.instances.PodChanged(ev)
	c.evacuator.enqueue(c.InstanceOf(pod))
}

// Fake defines the fake virt-controller for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{Name: "virt-controller", Process: ProcessName, Stage: fakekit.ControlPlane},
	Options{Latency: DefaultLatency, PerCluster: DefaultPerCluster, PerNode: DefaultPerNode},
	func(s *fakekit.Site, o Options) (fakekit.Process, error) { return New(s.Host, o) },
)

// A reconciliation holds the state of one reconcile of a migration, starting with the objects read
// at its beginning.
type reconciliation struct {
	*Controller
	key string
	m   *facts.Migration
	vmi *facts.VMI
	// target is the target pod as it was in the cache before the reconcile acted, or nil
	// (kubevirt.md#migration-phases).
	target *facts.Pod
	writes []fakekit.Write
}

func (c *Controller) reconcile(key string) fakekit.Plan {
	m := c.Migrations.Get(key)
	if m == nil {
		delete(c.creations, key)
		return fakekit.Plan{}
	}
	if w, ok := c.admit(m); ok {
		return fakekit.Plan{Writes: []fakekit.Write{w}}
	}
	p := &reconciliation{Controller: c, key: key, m: m, vmi: c.VMIs.Get(cache.InstanceKey(m))}
	if p.vmi == nil {
		return p.withoutInstance()
	}
	p.target = c.TargetOf(m, p.vmi)
	var err error
	if c.creations.Satisfied(key, c.Gate.Elapsed()) {
		err = p.sync()
	} else {
		// Without this requeue, a lost event would stall the migration until another event arrives.
		c.queue.AddAfter(key, fakekit.ExpectationTimeout, "expectations expire after "+fakekit.ExpectationTimeout.String())
	}
	p.updateStatus()
	if err == nil && !m.Deleting {
		p.collectGarbage()
	}
	return fakekit.Plan{Writes: p.writes, Err: err}
}

// admit returns the write that initializes a migration, if one is needed. It sets the annotation
// that the first reconcile adds. It also sets the label and finalizer that KubeVirt's webhooks add
// (kubevirt.md#admission-of-migrations), which in a real cluster are present before any client sees
// the object.
func (c *Controller) admit(m *facts.Migration) (fakekit.Write, bool) {
	finalizer := m.Final() || m.Deleting || m.HasFinalizer(facts.FinalizerMigration)
	if m.Annotation(facts.AnnotationObservedVersion) == facts.ObservedVersion && m.Label(facts.LabelVMIName) != "" && finalizer {
		return fakekit.Write{}, false
	}
	content := fakekit.Edit(m.Content())
	fakekit.Set(content, facts.ObservedVersion, "metadata", "annotations", facts.AnnotationObservedVersion)
	fakekit.Set(content, m.VMIName, "metadata", "labels", facts.LabelVMIName)
	if !finalizer {
		list, _ := fakekit.Field(content, "metadata", "finalizers").([]any)
		fakekit.Set(content, append(slices.Clone(list), facts.FinalizerMigration), "metadata", "finalizers")
	}
	return c.Update(m.Ref, content, ""), true
}

// withoutInstance deletes a migration whose VMI is gone. If the migration is already being deleted,
// it does nothing, and the finalizer remains.
func (p *reconciliation) withoutInstance() fakekit.Plan {
	if p.m.Deleting {
		return fakekit.Plan{}
	}
	return fakekit.Plan{Writes: []fakekit.Write{p.Delete(p.m.Ref, p.m.UID, nil)}}
}

// isHandedOff reports whether the migration has been handed to virt-handler.
func (p *reconciliation) isHandedOff() bool {
	return p.handedOff[p.m.UID] || p.vmi.StateOf(p.m.UID) != nil
}

// canMigrate reports whether no other migration of the VMI is in progress. That holds if the VMI's
// migrationState is absent, is this migration's, or belongs to a finished or deleted migration.
func (p *reconciliation) canMigrate() bool {
	s := p.vmi.State
	if s == nil || s.UID == "" || s.UID == p.m.UID {
		return true
	}
	for _, other := range p.MigrationsOf(cache.InstanceKey(p.m)) {
		if other.UID == s.UID {
			return other.Final()
		}
	}
	return true
}
