package instance

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
)

// workers is the number of workers for the VMI queue (kubevirt.md#queues-and-workers).
const workers = 10

// A Controller reconciles VMIs.
type Controller struct {
	*cache.Cache
	queue *fakekit.Queue
	// The field "pods" tracks expected pod creations and deletions. The field "own" tracks the VMI
	// events expected after the controller's own writes.
	pods, own fakekit.Expectations
	lost      map[string]*lostNode
}

// New creates the controller. The cache's owner must pass events to the methods whose names end in
// Changed.
func New(c *cache.Cache) *Controller {
	i := &Controller{
		Cache: c, pods: fakekit.Expectations{}, own: fakekit.Expectations{}, lost: map[string]*lostNode{},
	}
	i.queue = c.NewQueue(fakekit.QueueOptions{Kind: facts.KindVMI, Latency: c.Latency, Workers: workers}, i.reconcile)
	return i
}

// VMIChanged handles a VMI event. Any event satisfies the expectation set by the controller's own
// write.
func (c *Controller) VMIChanged(ev fakekit.Event[facts.VMI]) {
	delete(c.own, ev.Key)
	c.watchStorage(ev.New)
	c.queue.Add(ev.Key)
}

// PodChanged handles a pod event. A pod with a deletionTimestamp counts as deleted.
func (c *Controller) PodChanged(ev fakekit.Event[facts.Pod]) {
	pod := ev.New
	if pod == nil {
		pod = ev.Old
	}
	c.scheduleNodeCheck(pod.NodeName)
	vmi := c.InstanceOf(pod)
	if vmi == nil {
		return
	}
	key := vmi.Key()
	switch {
	case ev.New == nil || pod.Deleting:
		c.pods.DeletionObserved(key, ev.Key)
	case ev.Old == nil:
		c.pods.CreationObserved(key)
	}
	c.queue.Add(key)
}

// NodeChanged handles a node event.
func (c *Controller) NodeChanged(ev fakekit.Event[corev1.Node]) { c.watchNode(ev) }

// A reconciliation holds the state of one reconcile of a VMI, starting with the objects read at its
// beginning.
type reconciliation struct {
	*Controller
	key string
	vmi *facts.VMI
	// pod is the VMI's current pod, or the pod that this reconcile just created.
	pod *facts.Pod
}

// A syncError is a failure that is reported in the VMI's Synchronized condition.
type syncError struct {
	reason string
	error
}

func (c *Controller) reconcile(key string) fakekit.Plan {
	vmi := c.VMIs.Get(key)
	if vmi == nil {
		delete(c.pods, key)
		delete(c.own, key)
		return fakekit.Plan{}
	}
	p := &reconciliation{Controller: c, key: key, vmi: vmi}
	if vmi.Annotation(facts.AnnotationObservedVersion) != facts.ObservedVersion {
		content := fakekit.Edit(vmi.Content())
		fakekit.Set(content, facts.ObservedVersion, "metadata", "annotations", facts.AnnotationObservedVersion)
		return fakekit.Plan{Writes: []fakekit.Write{p.update(content)}}
	}
	now := c.Gate.Elapsed()
	if !c.pods.Satisfied(key, now) || !c.own.Satisfied(key, now) {
		if c.Head {
			c.queue.AddAfter(key, fakekit.ExpectationTimeout, "expectations expire after "+fakekit.ExpectationTimeout.String())
		}
		return fakekit.Plan{}
	}
	p.pod = c.CurrentPod(vmi)
	return p.sync()
}

// update writes the whole VMI and sets an expectation for the resulting event.
func (p *reconciliation) update(content map[string]any) fakekit.Write {
	w := p.Update(p.vmi.Ref, content, "")
	p.own.ExpectCreations(p.key, 1, p.Gate.Elapsed())
	w.Then = func(err error) {
		if err != nil {
			delete(p.own, p.key)
		}
	}
	return w
}

// finish ends the reconcile. It writes the status, and requeues the key if the sync failed.
func (p *reconciliation) finish(failure *syncError) fakekit.Plan {
	plan := fakekit.Plan{}
	if p.pod != nil && gateClosed(p.pod) {
		plan.Writes = append(plan.Writes, p.PatchLive(p.pod.Ref, p.pod.UID, fakekit.Status, p.openGate))
	}
	if w, ok := p.labelPod(); ok {
		plan.Writes = append(plan.Writes, w)
	}
	plan.Next = func(_ *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return fakekit.Plan{Err: failed}
		}
		return p.writeStatus(failure)
	}
	return plan
}

func (p *reconciliation) now() time.Time { return p.Gate.Wall() }
