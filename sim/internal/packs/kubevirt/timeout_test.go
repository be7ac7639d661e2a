package kubevirt_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var timeoutScenarios = []*scenario{
	{name: "dead-lock without network set-up ends after 900 s", noNetwork: true, until: 16 * time.Minute,
		// The pod is created at 1.039 s, with a creationTimestamp of 1 s. It is deleted 900 s
		// later, and the next reconcile fails the migration.
		phases: []string{"1.026s Pending", "1.052s Scheduling", "15m1.024s Failed"}, check: checkDeadlock},
	{name: "pending pod time-out by annotation", noNetwork: true,
		given:  annotated(facts.AnnotationPendingTimeout, "20"),
		phases: []string{"1.026s Pending", "1.052s Scheduling", "21.024s Failed"}},
	{name: "unschedulable target is given up after 300 s", before: cordonTarget, until: 6 * time.Minute,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "5m1.024s Failed"}, check: checkUnschedulable},
	{name: "unschedulable time-out by annotation", before: cordonTarget,
		given:  annotated(facts.AnnotationUnschedulableTimeout, "10"),
		phases: []string{"1.026s Pending", "1.052s Scheduling", "11.024s Failed"}},
	// The scheduler retries immediately, while the node still has its taint, and then backs off for
	// 10 s.
	{name: "unschedulable, then uncordoned", before: cordonTarget,
		during: facts.PhaseScheduling, do: func(w *world) {
			w.At(10*time.Second, "uncordon", func() { w.Patch(fakekit.KindNode, "node-b", "", "spec: {unschedulable: null}") })
		},
		phases: []string{"1.026s Pending", "1.052s Scheduling", "24.022s Scheduled", "24.048s PreparingTarget",
			"24.553s TargetReady", "24.566s Running", "34.559s Succeeded"}},
}

func annotated(name, value string) map[string]any {
	return map[string]any{"annotations": map[string]any{name: value}}
}

func cordonTarget(w *world) { w.Patch(fakekit.KindNode, "node-b", "", "spec: {unschedulable: true}") }

func checkDeadlock(t *testing.T, w *world) {
	if w.target() != nil {
		t.Error("want the target pod gone, found it")
	}
	w.want(t, facts.KindVMI, theVMI, "node-a", "status", "nodeName")
	w.want(t, facts.KindVMI, theVMI, nil, "status", "migrationState")
	w.want(t, facts.KindMigration, theMigration, map[string]any{"sourcePod": "source"}, "status", "migrationState")
	w.want(t, facts.KindMigration, theMigration, nil, "metadata", "finalizers")
	if chassis := w.port().Chassis; chassis != "node-a" {
		t.Errorf("want the port still on node-a, found %q", chassis)
	}
	// Starting when the pod is bound, each CNI ADD waits 30 s, and a new one starts every 40 s.
	failures := w.Steps("kubelet", "CNI ADD timed out after 30s")
	if len(failures) != 22 {
		t.Errorf("want 22 failed CNI ADDs within 900 s, found %d", len(failures))
	}
	first := []string{"31.049s", "1m11.049s", "1m51.049s"}
	for i, at := range first {
		if diff := cmp.Diff(at, failures[i][:len(at)]); diff != "" {
			t.Errorf("failure %d (-want +found):\n%s", i+1, diff)
		}
	}
}

func checkUnschedulable(t *testing.T, w *world) {
	const message = "0/2 nodes are available: 1 node(s) didn't match pod anti-affinity rules, 1 node(s) were unschedulable. " +
		"preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, " +
		"1 Preemption is not helpful for scheduling."
	found := ""
	for _, step := range w.Engine.Trace().Steps {
		for _, c := range step.Changes {
			if c.Ref.Kind == fakekit.KindPod && c.After != nil {
				if cond := fakekit.Condition(c.After.Content(), "PodScheduled"); fakekit.String(cond, "reason") == "Unschedulable" {
					found = fakekit.String(cond, "message")
				}
			}
		}
	}
	if diff := cmp.Diff(message, found); diff != "" {
		t.Errorf("message (-want +found):\n%s", diff)
	}
	if w.target() != nil {
		t.Error("want the target pod gone at once, as it has neither node nor finalizer, found it")
	}
}
