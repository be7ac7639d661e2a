package controllers

import (
	"context"
	"slices"

	apps "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	appslisters "k8s.io/client-go/listers/apps/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/controller/daemon"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
)

// An oldPod is a pod of an earlier revision of a DaemonSet, which only a rolling update replaces.
type oldPod struct {
	name, node string
	class      podClass
}

// A podClass is what a rolling update distinguishes old pods by. Pods of one class are equivalent.
type podClass struct {
	available bool
	// withoutSuccessor is true if the update surges, but may not create a pod on this pod's node.
	withoutSuccessor bool
}

// rolloutCandidates holds the old pods among which the DaemonSet controller chooses in one decision.
type rolloutCandidates struct {
	all       []oldPod
	remaining map[podClass][]oldPod
}

// takeEquivalent removes and returns the first remaining pod in the class of the chosen pod. It
// returns nil if the chosen pod is not a candidate.
func (c *rolloutCandidates) takeEquivalent(chosen func(oldPod) bool) *oldPod {
	index := slices.IndexFunc(c.all, chosen)
	if index < 0 {
		return nil
	}
	class := c.all[index].class
	remaining := c.remaining[class]
	if len(remaining) == 0 {
		return nil
	}
	c.remaining[class] = remaining[1:]
	return &remaining[0]
}

// rolloutListers reads the caches of the DaemonSet controller.
type rolloutListers struct {
	nodes     corelisters.NodeLister
	revisions appslisters.ControllerRevisionLister
}

// candidates classifies the old pods of a DaemonSet, and keeps their order.
func (l rolloutListers) candidates(ctx context.Context, set *apps.DaemonSet, listed []*v1.Pod) (*rolloutCandidates, error) {
	result := &rolloutCandidates{remaining: map[podClass][]oldPod{}}
	if set.Spec.UpdateStrategy.Type != apps.RollingUpdateDaemonSetStrategyType {
		return result, nil
	}
	selector, err := metav1.LabelSelectorAsSelector(set.Spec.Selector)
	if err != nil {
		return nil, err
	}
	hash, err := l.currentHash(set, selector)
	if err != nil {
		return nil, err
	}
	// The controller too ignores a malformed generation, and then compares only the hash.
	generation, _ := daemonutil.GetTemplateGeneration(set)
	for _, placed := range aloneOnTheirNodes(listed, selector) {
		if daemonutil.IsPodUpdated(placed.pod, hash, generation) {
			continue
		}
		class, isCandidate := l.classify(ctx, set, placed)
		if !isCandidate {
			continue
		}
		old := oldPod{name: placed.pod.Name, node: placed.node, class: class}
		result.all = append(result.all, old)
		result.remaining[class] = append(result.remaining[class], old)
	}
	return result, nil
}

// classify returns the class of an old pod. The pod is not a candidate if the controller deletes it
// for another reason: it has terminated, it may not stay on its node, or it waits for a deleted node.
func (l rolloutListers) classify(ctx context.Context, set *apps.DaemonSet, placed placedPod) (class podClass, isCandidate bool) {
	if podutil.IsPodTerminal(placed.pod) {
		return podClass{}, false
	}
	class.available = podutil.IsPodAvailable(placed.pod, set.Spec.MinReadySeconds, metav1.Now())
	node, err := l.nodes.Get(placed.node)
	if err != nil {
		// A lister's only error is NotFound.
		return class, placed.pod.Spec.NodeName != ""
	}
	mayStart, mayStay := daemon.NodeShouldRunDaemonPod(klog.FromContext(ctx), node, set)
	class.withoutSuccessor = daemonutil.AllowsSurge(set) && !mayStart
	return class, mayStay
}

// currentHash returns the hash of the revision that matches the DaemonSet's template. The hash is
// empty if that revision is too new to be in the cache, in which case the generation identifies its pods.
func (l rolloutListers) currentHash(set *apps.DaemonSet, selector labels.Selector) (string, error) {
	revisions, err := l.revisions.ControllerRevisions(set.Namespace).List(selector)
	if err != nil {
		return "", err
	}
	for _, revision := range revisions {
		matches, err := daemon.Match(set, revision)
		if err != nil {
			return "", err
		}
		if matches {
			return revision.Labels[apps.DefaultDaemonSetUniqueLabelKey], nil
		}
	}
	return "", nil
}

// A placedPod is a pod with the node on which it runs, or for which it waits.
type placedPod struct {
	pod  *v1.Pod
	node string
}

// aloneOnTheirNodes returns the selected pods that share their node with no other selected pod. Pods
// that are being deleted do not count.
func aloneOnTheirNodes(pods []*v1.Pod, selector labels.Selector) []placedPod {
	var all []placedPod
	podsOnNode := map[string]int{}
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil || !selector.Matches(labels.Set(pod.Labels)) {
			continue
		}
		node, err := daemonutil.GetTargetNodeName(pod)
		if err != nil {
			// The controller ignores a pod without a target node.
			continue
		}
		all = append(all, placedPod{pod, node})
		podsOnNode[node]++
	}
	return slices.DeleteFunc(all, func(placed placedPod) bool { return podsOnNode[placed.node] > 1 })
}
