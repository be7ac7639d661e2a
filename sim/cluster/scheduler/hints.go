package scheduler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// A change is something that happened to a node or a pod, as the plugins are told of
// it. before or after is nil where there was nothing, or is nothing any more.
type change struct {
	events        []fwk.ClusterEvent
	before, after any
}

// helps says whether a change may make a pod schedulable, in the eyes of one of the
// plugins that refused it (kubernetes.md#queueing-hints).
func (c change) helps(pod *corev1.Pod, refused sets.Set[string], plugins []plugin) bool {
	for _, p := range plugins {
		for _, e := range p.events {
			if !refused.Has(p.Name()) || !slices.ContainsFunc(c.events, func(is fwk.ClusterEvent) bool { return framework.MatchClusterEvents(e.Event, is) }) {
				continue
			}
			if e.QueueingHintFn == nil { // each such event may help
				return true
			}
			if hint, err := e.QueueingHintFn(klog.Logger{}, pod, c.before, c.after); hint == fwk.Queue || err != nil {
				return true
			}
		}
	}
	return false
}

// nodeChange is nil for an update that says nothing to the scheduler.
func nodeChange(ev standin.Event[corev1.Node]) change {
	switch {
	case ev.Old == nil:
		return change{[]fwk.ClusterEvent{{Resource: fwk.Node, ActionType: fwk.Add}}, nil, ev.New}
	case ev.New == nil:
		return change{[]fwk.ClusterEvent{{Resource: fwk.Node, ActionType: fwk.Delete}}, ev.Old, nil}
	}
	return change{framework.NodeSchedulingPropertiesChange(ev.New, ev.Old), ev.Old, ev.New}
}

// ownChange is an update of the pod that waits.
func ownChange(before, after *standin.Pod) change {
	old, now := typed(before), typed(after)
	return change{framework.PodSchedulingPropertiesChange(now, old, true), old, now}
}

// boundChange is a pod that came to a node, or left one: an ended pod takes no room any
// more. Other updates change nothing.
func boundChange(ev standin.Event[standin.Pod]) change {
	before, after := onNode(ev.Old), onNode(ev.New)
	switch {
	case !before && after:
		return change{[]fwk.ClusterEvent{framework.EventAssignedPodAdd}, nil, typed(ev.New)}
	case before && !after:
		return change{[]fwk.ClusterEvent{framework.EventAssignedPodDelete}, typed(ev.Old), nil}
	}
	return change{}
}

// onNode tells whether a pod takes room on a node.
func onNode(p *standin.Pod) bool { return p != nil && p.NodeName != "" && !p.Final() }
