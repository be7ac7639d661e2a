package scheduler

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"
)

// evaluate returns the first node that passes all filters. If there is none, it returns the reasons
// and the plugins that rejected the nodes.
func evaluate(plugins []plugin, pod *corev1.Pod, nodes []fwk.NodeInfo) (node string, refusal *framework.FitError) {
	refusal = &framework.FitError{NumAllNodes: len(nodes), Diagnosis: framework.Diagnosis{
		NodeToStatus: framework.NewDefaultNodeToStatus(), UnschedulablePlugins: sets.New[string](),
	}}
	if len(nodes) == 0 {
		// Any node that is added later may make the pod schedulable.
		refusal.Diagnosis.UnschedulablePlugins.Insert(names.NodeUnschedulable)
	}
	// PreFilter looks at the pod alone. A plugin can skip the pod or reject it for all nodes.
	ctx, cycle := context.Background(), framework.NewCycleState()
	before := make([]*fwk.Status, len(plugins))
	for i, p := range plugins {
		if p, ok := p.FilterPlugin.(fwk.PreFilterPlugin); ok {
			_, before[i] = p.PreFilter(ctx, cycle, pod, nodes)
		}
	}
	check := func(node fwk.NodeInfo) *fwk.Status {
		for i, p := range plugins {
			status := before[i]
			if status.IsSuccess() {
				status = p.Filter(ctx, cycle, pod, node)
			}
			if !status.IsSuccess() && !status.IsSkip() {
				return status.WithPlugin(p.Name())
			}
		}
		return nil
	}
	for _, node := range nodes {
		status := check(node)
		if status.IsSuccess() {
			return node.Node().Name, nil
		}
		refusal.Diagnosis.NodeToStatus.Set(node.Node().Name, status)
		refusal.Diagnosis.UnschedulablePlugins.Insert(status.Plugin())
	}
	return "", refusal
}

// message returns the text of the PodScheduled condition: the number of nodes per reason, for both
// filtering and preemption.
func message(refusal *framework.FitError) string {
	if refusal.NumAllNodes == 0 {
		return "no nodes available to schedule pods"
	}
	evictions := framework.NewDefaultNodeToStatus()
	refusal.Diagnosis.NodeToStatus.ForEachExplicitNode(func(node string, s *fwk.Status) {
		reason := "No preemption victims found for incoming pod"
		if s.Code() == fwk.UnschedulableAndUnresolvable {
			reason = "Preemption is not helpful for scheduling"
		}
		evictions.Set(node, fwk.NewStatus(s.Code(), reason))
	})
	preemption := &framework.FitError{NumAllNodes: refusal.NumAllNodes, Diagnosis: framework.Diagnosis{NodeToStatus: evictions}}
	refusal.Diagnosis.PostFilterMsg = "preemption: " + preemption.Error()
	return refusal.Error()
}
