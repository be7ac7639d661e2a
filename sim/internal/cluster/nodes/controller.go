package nodes

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubernetes/pkg/apis/core/v1/helper"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// processName is the controller's process name in traces and fault schedules.
const processName = "node-lifecycle-controller"

// Fake defines the fake node lifecycle controller for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{Name: "nodes", Process: processName, Stage: fakekit.ControlPlane}, struct{}{},
	func(s *fakekit.Site, _ struct{}) (fakekit.Process, error) { return newController(s.Host) })

var _ = implemented.ByFake(Fake.Name, append(
	implemented.InPodSpecs("tolerations", implemented.FieldSet{Honoured: []string{"effect", "key", "operator", "tolerationSeconds", "value"}}),
	implemented.Subtree{Kind: fakekit.KindNode, At: "spec.taints", Fields: implemented.FieldSet{Honoured: []string{"effect", "key", "timeAdded", "value"}}},
)...)

type controller struct {
	*fakekit.Fake
	queue *fakekit.Queue
	// unhealthy marks, by name, the nodes that need a condition taint or have a NoExecute taint.
	unhealthy map[string]bool
	// markedUnready marks the nodes whose pods were set to not ready. That is done only once,
	// because a kubelet that is still reachable may report otherwise.
	markedUnready map[string]bool
	// toleratingSince records when each pod began to tolerate a NoExecute taint. The key is the
	// UID, so a new pod with the same name gets the full time.
	toleratingSince map[types.UID]time.Duration
}

func newController(h fakekit.Host) (*controller, error) {
	c := &controller{Fake: fakekit.New(h, processName), unhealthy: map[string]bool{}, markedUnready: map[string]bool{}, toleratingSince: map[types.UID]time.Duration{}}
	c.queue = c.NewQueue(fakekit.QueueOptions{Kind: fakekit.KindNode, Latency: 10 * time.Millisecond, Workers: 8}, c.reconcile)
	for _, o := range h.API.List(fakekit.KindNode, "") {
		c.onChange(o)
	}
	return c, h.Observe(func(change engine.Change) {
		if change.After != nil {
			c.onChange(change.After)
		}
	})
}

// onChange queues a node if it is or was unhealthy, or if one of its pods changed while it is
// unhealthy.
func (c *controller) onChange(r engine.Revision) {
	switch r.Ref().Kind {
	case fakekit.KindNode:
		n := apiserver.As[corev1.Node](r)
		wrong := len(wantedTaints(n)) > 0 || len(noExecuteTaints(n)) > 0
		if wrong || c.unhealthy[n.Name] {
			c.queue.Add(n.Name)
		}
		c.unhealthy[n.Name] = wrong
	case fakekit.KindPod:
		if node := fakekit.String(r.Content(), "spec", "nodeName"); c.unhealthy[node] {
			c.queue.Add(node)
		}
	}
}

// reconcile updates a node's taints, and then marks or evicts its pods.
func (c *controller) reconcile(name string) fakekit.Plan {
	ref := engine.Ref{Kind: fakekit.KindNode, Name: name}
	o, err := c.API.Get(ref)
	if err != nil {
		return fakekit.Plan{}
	}
	n := apiserver.As[corev1.Node](o)
	if taints, same := reconciledTaints(n, metav1.NewTime(c.Gate.Wall())); !same {
		return fakekit.Plan{Writes: []fakekit.Write{c.PatchMerge(ref, map[string]any{"spec": map[string]any{"taints": taints}}, "")}}
	}
	becameUnready := !isReady(n) && !c.markedUnready[name]
	c.markedUnready[name] = !isReady(n)
	taints := noExecuteTaints(n)
	var writes []fakekit.Write
	for _, o := range c.API.List(fakekit.KindPod, "") {
		if pod := apiserver.As[corev1.Pod](o); pod.Spec.NodeName == name {
			if becameUnready {
				mark := c.PatchLive(o.Ref(), o.UID(), fakekit.Status, c.markUnready)
				mark.Ignore = apierrors.IsNotFound // a pod that is already deleted must not stop the remaining pods from being marked not ready
				writes = append(writes, mark)
			}
			writes = append(writes, c.evict(name, taints, o, pod)...)
		}
	}
	return fakekit.Plan{Writes: writes}
}

// evict deletes a pod that does not tolerate the taints, or requeues the node for when the
// toleration expires.
func (c *controller) evict(node string, taints []corev1.Taint, o *apiserver.Object, pod *corev1.Pod) []fakekit.Write {
	if pod.DeletionTimestamp != nil {
		return nil
	}
	switch left := c.tolerationLeft(taints, pod); {
	case left == forever:
		return nil
	case left > 0:
		c.queue.AddAfter(node, left, "the toleration of a pod")
		return nil
	}
	return []fakekit.Write{c.PatchLive(o.Ref(), o.UID(), fakekit.Status, c.markEvicted), c.Delete(o.Ref(), o.UID(), nil)}
}

func isReady(n *corev1.Node) bool {
	return !slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

// markUnready sets a pod's Ready condition to False and reports whether that changed it.
func (c *controller) markUnready(content map[string]any) bool {
	ready := fakekit.Condition(content, string(corev1.PodReady))
	if ready == nil {
		return false
	}
	unready := maps.Clone(ready)
	unready["status"], unready["lastTransitionTime"] = "False", fakekit.Timestamp(c.Gate.Wall())
	return fakekit.UpdateCondition(content, unready)
}

// markEvicted sets a pod's DisruptionTarget condition.
func (c *controller) markEvicted(content map[string]any) bool {
	return fakekit.SetDisruptionTarget(content, c.Gate.Wall(), "DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint")
}

const forever = time.Duration(math.MaxInt64)

// tolerationLeft returns how much longer a pod tolerates the NoExecute taints.
func (c *controller) tolerationLeft(taints []corev1.Taint, pod *corev1.Pod) time.Duration {
	if len(taints) == 0 {
		delete(c.toleratingSince, pod.UID)
		return forever
	}
	all, used := helper.GetMatchingTolerations(logr.Discard(), taints, pod.Spec.Tolerations)
	if !all {
		return 0
	}
	if _, known := c.toleratingSince[pod.UID]; !known {
		c.toleratingSince[pod.UID] = c.Gate.Elapsed()
	}
	left := forever
	for _, t := range used {
		if t.TolerationSeconds != nil {
			left = min(left, c.toleratingSince[pod.UID]+time.Duration(*t.TolerationSeconds)*time.Second-c.Gate.Elapsed())
		}
	}
	return max(left, 0)
}
