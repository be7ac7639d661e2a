package scheduler

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/names"
)

// TestNodeHints checks kube-scheduler's queueing hints: a node event requeues a pod only if the
// node did not meet the pod's constraints before and does afterwards.
func TestNodeHints(t *testing.T) {
	const ssd, cordoned, tainted = "metadata: {labels: {disk: ssd}}", "spec: {unschedulable: true}", "spec: {taints: [{key: gpu, effect: NoSchedule}]}"
	const small, large = "status: {allocatable: {cpu: '1'}}", "status: {allocatable: {cpu: '4'}}"
	const wantsSSD, wantsCPU = "spec: {nodeSelector: {disk: ssd}}", "spec: {containers: [{name: c, resources: {requests: {cpu: '2'}}}]}"
	const apart = "spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {}}]}}}"
	const spread = "spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}"
	plugins, err := newPlugins(newPluginHandle())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, plugin, pod string
		before, after     string // the node before and after the event; before is "-" for a new node
		want              bool
	}{
		{"label added", names.NodeAffinity, wantsSSD, "", ssd, true},
		{"label was there", names.NodeAffinity, wantsSSD, ssd, ssd + "\nspec: {podCIDR: 10.0.0.0/24}", false},
		{"label removed", names.NodeAffinity, wantsSSD, ssd, "", false},
		{"matching node added", names.NodeAffinity, wantsSSD, "-", ssd, true},
		{"other node added", names.NodeAffinity, wantsSSD, "-", "", false},
		{"uncordoned", names.NodeUnschedulable, "{}", cordoned, "", true},
		{"cordoned", names.NodeUnschedulable, "{}", "", cordoned, false},
		{"never was cordoned", names.NodeUnschedulable, "{}", "", ssd, false},
		{"taint removed", names.TaintToleration, "{}", tainted, "", true},
		{"taint stays", names.TaintToleration, "{}", tainted, tainted, false},
		{"tainted node added", names.TaintToleration, "{}", "-", tainted, false},
		{"node grows", names.NodeResourcesFit, wantsCPU, small, large, true},
		{"node is as large as before", names.NodeResourcesFit, wantsCPU, large, large, false},
		{"node grows too little", names.NodeResourcesFit, "spec: {containers: [{name: c, resources: {requests: {cpu: '8'}}}]}", small, large, false},
		{"large node added", names.NodeResourcesFit, wantsCPU, "-", large, true},
		{"small node added", names.NodeResourcesFit, wantsCPU, "-", small, false},
		{"topology changes", names.InterPodAffinity, apart, "metadata: {labels: {zone: a}}", "metadata: {labels: {zone: b}}", true},
		{"topology stays", names.InterPodAffinity, apart, "metadata: {labels: {zone: a}}", "metadata: {labels: {zone: a, disk: ssd}}", false},
		{"node enters a zone", names.PodTopologySpread, spread, "", "metadata: {labels: {zone: b}}", true},
		{"node stays in its zone", names.PodTopologySpread, spread, "metadata: {labels: {zone: a}}", "metadata: {labels: {zone: a, disk: ssd}}", false},
		{"node of a zone added", names.PodTopologySpread, spread, "-", "metadata: {labels: {zone: b}}", true},
		{"node of no zone added", names.PodTopologySpread, spread, "-", "", false},
		{"node added for affinity", names.InterPodAffinity, apart, "-", "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			ev := fakekit.Event[corev1.Node]{New: withDefaultCapacity(node(t, "node-a", c.after))}
			if c.before != "-" {
				ev.Old = withDefaultCapacity(node(t, "node-a", c.before))
			}
			got := nodeChange(ev).helps(parse[corev1.Pod](t, c.pod), sets.New(c.plugin), plugins)
			if got != c.want {
				t.Errorf("want the hint %v, found %v", c.want, got)
			}
		})
	}
}
