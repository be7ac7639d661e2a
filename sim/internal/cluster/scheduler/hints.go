package scheduler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A change is a node or pod event in the form that queueing hints take. before is nil for an add,
// and after is nil for a delete.
type change struct {
	events        []fwk.ClusterEvent
	before, after any
}

// helps reports whether any plugin that rejected the pod expects the change to make it schedulable.
func (c change) helps(pod *corev1.Pod, refused sets.Set[string], plugins []plugin) bool {
	for _, p := range plugins {
		for _, e := range p.events {
			if !refused.Has(p.Name()) || !slices.ContainsFunc(c.events, func(is fwk.ClusterEvent) bool { return framework.MatchClusterEvents(e.Event, is) }) {
				continue
			}
			if e.QueueingHintFn == nil { // without a hint function, every matching event may help
				return true
			}
			if hint, err := e.QueueingHintFn(klog.Logger{}, pod, c.before, c.after); hint == fwk.Queue || err != nil {
				return true
			}
		}
	}
	return false
}

// nodeChange converts a node's watch event to the form that queueing hints take. The result has no
// events if the update is irrelevant to scheduling.
func nodeChange(ev fakekit.Event[corev1.Node]) change {
	switch {
	case ev.Old == nil:
		return change{[]fwk.ClusterEvent{{Resource: fwk.Node, ActionType: fwk.Add}}, nil, ev.New}
	case ev.New == nil:
		return change{[]fwk.ClusterEvent{{Resource: fwk.Node, ActionType: fwk.Delete}}, ev.Old, nil}
	}
	return change{framework.NodeSchedulingPropertiesChange(ev.New, ev.Old), ev.Old, ev.New}
}

// ownChange converts an update of the unschedulable pod itself to the form that queueing hints
// take.
func ownChange(before, after *fakekit.Pod) change {
	old, now := typed(before), typed(after)
	return change{framework.PodSchedulingPropertiesChange(now, old, true), old, now}
}

// boundChange converts the watch event of a pod that arrives on a node or leaves it to the form
// that queueing hints take. A finished pod counts as having left. The result is empty for other
// updates.
func boundChange(ev fakekit.Event[fakekit.Pod]) change {
	before, after := onNode(ev.Old), onNode(ev.New)
	switch {
	case !before && after:
		return change{[]fwk.ClusterEvent{framework.EventAssignedPodAdd}, nil, typed(ev.New)}
	case before && !after:
		return change{[]fwk.ClusterEvent{framework.EventAssignedPodDelete}, typed(ev.Old), nil}
	}
	return change{}
}

// onNode reports whether a pod uses resources on a node.
func onNode(p *fakekit.Pod) bool { return p != nil && p.NodeName != "" && !p.Final() }
