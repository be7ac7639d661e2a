package machine

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
)

// workers is the number of workers for the VM queue (kubevirt.md#queues-and-workers).
const workers = 3

// A Controller reconciles virtual machines.
type Controller struct {
	*cache.Cache
	queue *fakekit.Queue
	// expected tracks the expected creations and deletions of VMIs.
	expected fakekit.Expectations
	// started holds the keys of the VMs whose start request a new VMI has fulfilled since their last reconcile.
	started map[string]bool
}

// New creates the controller. The cache's owner must pass events to the methods whose names end in
// Changed.
func New(c *cache.Cache) *Controller {
	m := &Controller{Cache: c, expected: fakekit.Expectations{}, started: map[string]bool{}}
	m.queue = c.NewQueue(fakekit.QueueOptions{Kind: facts.KindVM, Latency: c.Latency, Workers: workers}, m.reconcile)
	return m
}

// VMChanged handles a VM event.
func (c *Controller) VMChanged(ev fakekit.Event[facts.VM]) {
	c.watchStorage(ev.New)
	c.queue.Add(ev.Key)
}

// VMIChanged handles a VMI event. A VMI with a deletionTimestamp counts as deleted
// (kubevirt.md#expectations). A VMI whose VM is not in the cache enqueues nothing, because the VM's
// own event will.
func (c *Controller) VMIChanged(ev fakekit.Event[facts.VMI]) {
	vmi := ev.New
	if vmi == nil {
		vmi = ev.Old
	}
	if vmi.Owner == (fakekit.Owner{}) && ev.New != nil {
		if c.VMs.Get(ev.Key) != nil && ev.Old == nil {
			c.queue.Add(ev.Key) // enqueue the VM of the same name, so that it adopts the ownerless VMI
		}
		return
	}
	vm := c.OwnerVM(vmi)
	if vm == nil {
		return
	}
	switch {
	case ev.New == nil || vmi.Deleting:
		c.expected.DeletionObserved(vm.Key(), ev.Key)
	case ev.Old == nil:
		c.expected.CreationObserved(vm.Key())
		c.noteCreation(vm, vmi)
	}
	c.queue.Add(vm.Key())
}

// A reconciliation holds the state of one reconcile of a VM. Its steps call each other in the order
// given in kubevirt.md#order-of-a-vm-reconcile.
type reconciliation struct {
	*Controller
	key string
	vm  *facts.VM  // the VM as read at the start of the reconcile
	vmi *facts.VMI // the VMI as read at the start of the reconcile; nil if there is none
	// content is the controller's working copy of the VM, with its own edits or as the API server
	// last returned it.
	content map[string]any
	// specAtStart is the VM's spec from when its VMI was started, as cached at the beginning of the
	// reconcile. It is nil if that is not cached or there is no VMI.
	specAtStart map[string]any
	wasStarted  bool // the VM was in Controller.started
}

// A syncError is a failure that is reported in the VM's Failure condition. The status is still
// written, and the key is then requeued with back-off.
type syncError struct {
	reason string
	error
}

// Reasons for the Failure condition (kubevirt.md#conditions).
const (
	failedCreate       = "FailedCreate"
	failedDelete       = "FailedDelete"
	failedUpdate       = "FailedUpdateError"
	affinityError      = "AffinityChangeError"
	tolerationsError   = "TolerationsChangeError"
	cpuHotplugError    = "HotPlugCPUError"
	memoryHotplugFail  = "HotPlugMemoryError"
	volumeHotplugError = "HotPlugVolumeError"
)

func (c *Controller) reconcile(key string) fakekit.Plan {
	wasStarted := c.started[key]
	delete(c.started, key)
	vm := c.VMs.Get(key)
	if vm == nil {
		delete(c.expected, key)
		return fakekit.Plan{}
	}
	p := &reconciliation{Controller: c, key: key, vm: vm, content: fakekit.Edit(vm.Content()), wasStarted: wasStarted}
	if vm.Annotation(facts.AnnotationObservedVersion) != facts.ObservedVersion {
		fakekit.Set(p.content, facts.ObservedVersion, "metadata", "annotations", facts.AnnotationObservedVersion)
		return fakekit.Plan{Writes: []fakekit.Write{p.Update(vm.Ref, p.content, "")}}
	}
	return p.claim()
}

// claim finds the VM's VMI. It adopts a VMI of the same name that has no owner, and ignores one
// that has a different owner.
func (p *reconciliation) claim() fakekit.Plan {
	vmi := p.VMIs.Get(p.key)
	switch {
	case vmi == nil || vmi.Owner.UID == p.vm.UID:
		p.vmi = vmi
	case vmi.Owner == (fakekit.Owner{}) && !vmi.Deleting && !p.vm.Deleting:
		refs := map[string]any{"ownerReferences": []any{fakekit.ControllerRef("kubevirt.io/v1", &p.vm.Meta)}, "uid": vmi.UID}
		adopt := p.PatchMerge(vmi.Ref, map[string]any{"metadata": refs}, "")
		return fakekit.Then(adopt, func(_ *apiserver.Object, failed error) fakekit.Plan {
			if failed != nil {
				return fakekit.Plan{Err: failed}
			}
			p.vmi = vmi
			return p.sync()
		})
	}
	return p.sync()
}

// satisfied reports whether the cache reflects all of the controller's creations and deletions. If
// not, newer versions requeue the key for when the expectations expire.
func (p *reconciliation) satisfied() bool {
	if p.expected.Satisfied(p.key, p.Gate.Elapsed()) {
		return true
	}
	if p.Head {
		p.queue.AddAfter(p.key, fakekit.ExpectationTimeout, "expectations expire after "+fakekit.ExpectationTimeout.String())
	}
	return false
}

func (p *reconciliation) sync() fakekit.Plan {
	p.trimFulfilledStart()
	if !p.satisfied() {
		return p.updateStatus(nil)
	}
	if p.vmi != nil {
		p.specAtStart = p.startSpec()
	}
	if p.vm.Deleting {
		return p.delete()
	}
	return p.addFinalizer()
}

// delete removes the VM's finalizer once its VMI is gone (kubevirt.md#finalizers).
func (p *reconciliation) delete() fakekit.Plan {
	if p.vmi != nil {
		return p.stop(func(failure *syncError) fakekit.Plan { return p.updateStatus(failure) })
	}
	if !p.vm.HasFinalizer(facts.FinalizerVM) {
		return p.updateStatus(nil)
	}
	return p.patchFinalizers(p.vm.WithoutFinalizer(facts.FinalizerVM), func() fakekit.Plan { return p.updateStatus(nil) })
}

func (p *reconciliation) addFinalizer() fakekit.Plan {
	if p.vm.HasFinalizer(facts.FinalizerVM) {
		return p.bumpGeneration()
	}
	// Copy the list, because it belongs to the cached object.
	list := append([]any{}, p.vm.Finalizers()...)
	return p.patchFinalizers(append(list, facts.FinalizerVM), p.bumpGeneration)
}

// patchFinalizers writes the finalizers and continues with the VM that the API server returns. A
// failure ends the reconcile without writing the status.
func (p *reconciliation) patchFinalizers(list []any, next func() fakekit.Plan) fakekit.Plan {
	was := fakekit.Field(p.vm.Content(), "metadata", "finalizers")
	w := p.PatchJSON(p.vm.Ref, fakekit.Replace("/metadata/finalizers", was, list), "")
	return fakekit.Then(w, func(patched *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return fakekit.Plan{Err: failed}
		}
		p.content = fakekit.Edit(patched.Content())
		return next()
	})
}

// runStrategy runs after the finalizer and generation steps. If the VM sets both running and
// runStrategy, the reconcile ends here without writing the status.
func (p *reconciliation) runStrategy() fakekit.Plan {
	strategy, err := facts.RunStrategy(p.content)
	if err != nil {
		return fakekit.Plan{Err: fmt.Errorf("fetching the run strategy: %w", err)}
	}
	return p.syncDataVolumes(strategy)
}

// afterRunStrategy is the second half of the sync. It proceeds only if the cache already reflects
// any VMI that was just created or deleted.
func (p *reconciliation) afterRunStrategy() fakekit.Plan {
	required := p.compareWithStart()
	if !p.satisfied() {
		return p.updateStatus(nil)
	}
	return p.handleVolumeRequests(func() fakekit.Plan {
		if p.Stage || required || fakekit.Condition(p.content, conditionRestartRequired) != nil {
			return p.restartUnscheduled()
		}
		return p.liveUpdate(liveUpdates)
	})
}
