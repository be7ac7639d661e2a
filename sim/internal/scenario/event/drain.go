package event

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// Drain cordons a node and evicts its pods, as kubectl drain does with --ignore-daemonsets,
// --delete-emptydir-data and --force.
type Drain struct{ Node string }

var _ = syntax.Add[Drain](Words, syntax.Word{
	Name: "drain",
	About: "Cordons a node and evicts its pods, except DaemonSet pods and mirror pods. An eviction that is denied, for example by a " +
		"PodDisruptionBudget, is retried every 5 s until the node is uncordoned. The event's name refers to the start of the drain.",
	Example: `at: 10s
drain: node-a`,
})

// evictionRetry is the interval at which kubectl drain retries an eviction.
const evictionRetry = 5 * time.Second

// These errors end the retries of an eviction.
var (
	errUncordoned = errors.New("skipped: the node is not cordoned")
	errPodLeft    = errors.New("skipped: the pod is already deleted")
)

// Fields implements syntax.Part.
func (d *Drain) Fields(r *syntax.Reader) syntax.Fields {
	return syntax.Fields{r.Node("drain", "the node", &d.Node)}
}

// Point implements Action.
func (d *Drain) Point(string) engine.Point {
	return engine.Point{Verb: "drain", Kind: "Node", Object: d.Node}
}

// Do implements Action. It schedules each eviction as a separate, later step.
func (d *Drain) Do(world World) error {
	w, err := extended[timedWorld](world)
	if err != nil {
		return err
	}
	if err := setUnschedulable(w, d.Node, true); err != nil {
		return err
	}
	for _, content := range w.Objects("Pod") {
		pod := &unstructured.Unstructured{Object: content}
		if node, _, _ := unstructured.NestedString(content, "spec", "nodeName"); node == d.Node && isDrained(pod) {
			d.evictAfter(w, engine.Ref{Kind: "Pod", Namespace: pod.GetNamespace(), Name: pod.GetName()}, pod.GetUID(), 0)
		}
	}
	return nil
}

// isDrained reports whether a drain evicts a pod. It leaves mirror pods, terminating pods, and
// DaemonSet pods that have not finished.
func isDrained(pod *unstructured.Unstructured) bool {
	if _, mirror := pod.GetAnnotations()[corev1.MirrorPodAnnotationKey]; mirror || pod.GetDeletionTimestamp() != nil {
		return false
	}
	phase, _, _ := unstructured.NestedString(pod.Object, "status", "phase")
	owner := metav1.GetControllerOf(pod)
	return owner == nil || owner.Kind != "DaemonSet" || phase == string(corev1.PodSucceeded) || phase == string(corev1.PodFailed)
}

// evictAfter schedules the eviction of a pod, and retries it while it is denied and the node is
// cordoned.
func (d *Drain) evictAfter(w timedWorld, ref engine.Ref, uid types.UID, delay time.Duration) {
	w.After(engine.Point{Verb: "evict", Kind: ref.Kind, Object: ref.Key()}, delay, func() error {
		if cordoned, _, _ := unstructured.NestedBool(w.Object("Node", d.Node), "spec", "unschedulable"); delay > 0 && !cordoned {
			return errUncordoned
		}
		if pod := (&unstructured.Unstructured{Object: w.Object(ref.Kind, ref.Key())}); pod.GetUID() != uid || pod.GetDeletionTimestamp() != nil {
			return errPodLeft
		}
		err := w.Evict(ref)
		if err != nil {
			d.evictAfter(w, ref, uid, evictionRetry)
		}
		return err
	})
}
