package podgc

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// ProcessName is the collector's process name in traces and fault schedules.
const ProcessName = "kube-controller-manager"

// period is the interval between collections, and quarantine is how long a node must be missing
// before its pods are deleted.
const (
	period     = 20 * time.Second
	quarantine = 40 * time.Second
)

// Options configure the collector.
type Options struct {
	// Offset shifts the times of the periodic collections. It must be less than their period of 20
	// s.
	Offset time.Duration `setting:"pod-gc.offset" below:"20s" about:"time of the pod garbage collector's first pass; it repeats every 20 s"`
}

// Fake defines the fake pod garbage collector for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{Name: "pod-gc", Process: ProcessName, Stage: fakekit.Collector},
	Options{},
	func(s *fakekit.Site, o Options) (fakekit.Process, error) { return New(s.Host, o) },
)

var _ = implemented.ByFake(Fake.Name)

// A Collector is a running pod garbage collector.
type Collector struct {
	*fakekit.Fake
	o     Options
	pods  *fakekit.View[fakekit.Pod]
	nodes *fakekit.View[corev1.Node]
	// garbage holds the keys of the pods that may need collecting.
	garbage map[string]bool
	// missingSince records, by node, the time of the first periodic collection that found the node
	// missing.
	missingSince map[string]time.Duration
	// next is the time of the next scheduled collection, or 0 if there is none.
	next   time.Duration
	cancel func()
}

const byNode = "node"

// New starts a collector.
func New(h fakekit.Host, o Options) (*Collector, error) {
	c := &Collector{Fake: fakekit.New(h, ProcessName), o: o, garbage: map[string]bool{}, missingSince: map[string]time.Duration{}}
	var err error
	c.nodes, err = fakekit.Watch(c.Fake, fakekit.KindNode, apiserver.WatchOptions{}, apiserver.As[corev1.Node], c.nodeChanged)
	if err != nil {
		return nil, err
	}
	c.pods, err = fakekit.Watch(c.Fake, fakekit.KindPod, apiserver.WatchOptions{}, fakekit.ReadPod, c.podChanged)
	if err != nil {
		return nil, err
	}
	c.pods.Index(byNode, func(p *fakekit.Pod) string { return p.NodeName })
	return c, nil
}

func (c *Collector) podChanged(ev fakekit.Event[fakekit.Pod]) { c.track(ev.Key, ev.New) }

func (c *Collector) nodeChanged(ev fakekit.Event[corev1.Node]) {
	if ev.New != nil {
		delete(c.missingSince, ev.Key)
	}
	if (ev.New == nil) == (ev.Old == nil) && outOfService(ev.New) == outOfService(ev.Old) || c.pods == nil {
		return
	}
	for _, p := range c.pods.By(byNode, ev.Key) {
		c.track(p.Key(), p)
	}
}

// track records whether a pod needs collecting, and schedules or cancels the next tick.
func (c *Collector) track(key string, p *fakekit.Pod) {
	if p != nil && (unscheduled(p) || c.orphaned(p) || c.stranded(p)) {
		c.garbage[key] = true
		c.scheduleTick(0)
		return
	}
	delete(c.garbage, key)
	if len(c.garbage) == 0 && c.next != 0 {
		c.cancel()
		c.next = 0
	}
}

// unscheduled reports whether a pod is terminating, was never bound, and has not finished yet.
func unscheduled(p *fakekit.Pod) bool { return p.Deleting && p.NodeName == "" && !p.Final() }

// orphaned reports whether a pod's node is gone.
func (c *Collector) orphaned(p *fakekit.Pod) bool {
	return p.NodeName != "" && !collected(p) && c.nodes.Get(p.NodeName) == nil
}

// stranded reports whether a pod is terminating on a node that is out of service.
func (c *Collector) stranded(p *fakekit.Pod) bool {
	return p.Deleting && !collected(p) && outOfService(c.nodes.Get(p.NodeName))
}

// collected reports whether only finalizers keep a pod from being removed.
func collected(p *fakekit.Pod) bool {
	grace, _ := fakekit.Int(p.Content(), "metadata", "deletionGracePeriodSeconds")
	return p.Deleting && p.Final() && grace == 0
}

// outOfService reports whether a node is not ready and has the out-of-service taint. n may be nil.
func outOfService(n *corev1.Node) bool {
	return n != nil && slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }) &&
		!slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		})
}

// scheduleTick sets the timer for the first periodic collection at or after notBefore.
func (c *Collector) scheduleTick(notBefore time.Duration) {
	at := c.tickAfter(max(c.Gate.Elapsed(), notBefore-1))
	if c.next != 0 && c.next <= at {
		return
	}
	if c.next != 0 {
		c.cancel()
	}
	c.next = at
	c.cancel = c.Timer(engine.Ref{Kind: fakekit.KindPod}, "collect garbage (every "+period.String()+")", at-c.Gate.Elapsed(), c.tick)
}

// tickAfter returns the time of the first periodic collection after t.
func (c *Collector) tickAfter(t time.Duration) time.Duration {
	if t < c.o.Offset {
		return c.o.Offset
	}
	return c.o.Offset + ((t-c.o.Offset)/period+1)*period
}

func (c *Collector) tick() {
	c.next = 0
	var writes []fakekit.Write
	for _, key := range slices.Sorted(maps.Keys(c.garbage)) {
		if p := c.pods.Get(key); unscheduled(p) || c.stranded(p) || c.nodeGone(p.NodeName) {
			writes = append(writes, c.terminate(p)...)
		}
	}
	c.Run(writes, nil)
}

// nodeGone reports whether a node has been missing for the whole quarantine period; if not, it
// schedules a later collection. Like the real collector, it confirms with the API server first. If
// the node does exist, the collector's cache was stale and the node's watch event is still to come.
func (c *Collector) nodeGone(node string) bool {
	now := c.Gate.Elapsed()
	since, known := c.missingSince[node]
	if !known {
		since = now
		c.missingSince[node] = now
	}
	if now >= since+quarantine {
		_, err := c.API.Get(engine.Ref{Kind: fakekit.KindNode, Name: node})
		return apierrors.IsNotFound(err)
	}
	c.scheduleTick(since + quarantine)
	return false
}

// terminate marks a pod as Failed and deletes it with a grace period of 0. Errors are not retried:
// the pod's next event queues it again.
func (c *Collector) terminate(p *fakekit.Pod) []fakekit.Write {
	var writes []fakekit.Write
	if !p.Final() {
		orphaned := c.orphaned(p)
		failed := c.PatchLive(p.Ref, p.UID, fakekit.Status, func(content map[string]any) bool {
			fakekit.Set(content, string(corev1.PodFailed), "status", "phase")
			fakekit.Set(content, fakekit.Field(p.Content(), "metadata", "generation"), "status", "observedGeneration")
			if orphaned {
				fakekit.SetDisruptionTarget(content, c.Gate.Wall(), "DeletionByPodGC", "PodGC: node no longer exists")
			}
			return true
		})
		failed.Continue = true
		writes = append(writes, failed)
	}
	var now int64
	gone := c.Delete(p.Ref, "", &now)
	gone.Continue = true
	return append(writes, gone)
}
