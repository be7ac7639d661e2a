package nodes

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// conditionTaints maps a node condition's type and status to the key of the taint that it causes.
var conditionTaints = map[corev1.NodeConditionType]map[corev1.ConditionStatus]string{
	corev1.NodeReady:              {corev1.ConditionFalse: corev1.TaintNodeNotReady, corev1.ConditionUnknown: corev1.TaintNodeUnreachable},
	corev1.NodeMemoryPressure:     {corev1.ConditionTrue: corev1.TaintNodeMemoryPressure},
	corev1.NodeDiskPressure:       {corev1.ConditionTrue: corev1.TaintNodeDiskPressure},
	corev1.NodePIDPressure:        {corev1.ConditionTrue: corev1.TaintNodePIDPressure},
	corev1.NodeNetworkUnavailable: {corev1.ConditionTrue: corev1.TaintNodeNetworkUnavailable},
}

// managedTaintKeys are the keys of the taints that this controller adds and removes. It leaves
// others alone.
var managedTaintKeys = func() []string {
	all := []string{corev1.TaintNodeUnschedulable}
	for _, of := range conditionTaints {
		for _, key := range of {
			all = append(all, key)
		}
	}
	return all
}()

// wantedTaints returns the managed taints that a node should have.
func wantedTaints(n *corev1.Node) (all []corev1.Taint) {
	for _, c := range n.Status.Conditions {
		key := conditionTaints[c.Type][c.Status]
		if key == "" {
			continue
		}
		all = append(all, corev1.Taint{Key: key, Effect: corev1.TaintEffectNoSchedule})
		if c.Type == corev1.NodeReady {
			all = append(all, corev1.Taint{Key: key, Effect: corev1.TaintEffectNoExecute})
		}
	}
	if n.Spec.Unschedulable {
		all = append(all, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	return all
}

// reconciledTaints returns all taints that a node should have, and whether it already has them. New
// taints get timeAdded.
func reconciledTaints(n *corev1.Node, now metav1.Time) (taints []corev1.Taint, same bool) {
	wanted := wantedTaints(n)
	for _, t := range n.Spec.Taints {
		i := slices.IndexFunc(wanted, func(w corev1.Taint) bool { return w.MatchTaint(&t) })
		if i >= 0 {
			wanted = slices.Delete(wanted, i, i+1)
		}
		if i >= 0 || !slices.Contains(managedTaintKeys, t.Key) {
			taints = append(taints, t)
		}
	}
	same = len(wanted) == 0 && len(taints) == len(n.Spec.Taints)
	for _, w := range wanted {
		w.TimeAdded = &now
		taints = append(taints, w)
	}
	return taints, same
}

// noExecuteTaints returns the node's taints that evict pods.
func noExecuteTaints(n *corev1.Node) []corev1.Taint {
	return slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(t corev1.Taint) bool { return t.Effect != corev1.TaintEffectNoExecute })
}
