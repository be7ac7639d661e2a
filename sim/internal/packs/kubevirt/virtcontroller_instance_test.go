package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller"
)

// unplacedVMI returns a VMI in the given phase that the controller has already initialized and that
// has no node yet.
func unplacedVMI(phase, meta, status string) string {
	return `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstance
metadata: {name: vm, namespace: default, uid: vmi-vm, finalizers: [kubevirt.io/foregroundDeleteVirtualMachine],
  annotations: {kubevirt.io/latest-observed-api-version: v1}` + meta + `}
spec: {nodeSelector: {zone: one}, domain: {devices: {}}}
status: {phase: "` + phase + `"` + status + `}
`
}

// ownedPod returns a pod owned by the VMI.
func ownedPod(status string) string {
	return `
apiVersion: v1
kind: Pod
metadata:
  {name: launcher, namespace: default, uid: launcher, labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-vm, vm.kubevirt.io/name: vm},
   finalizers: [x/y], ownerReferences: [{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstance, name: vm, uid: vmi-vm, controller: true}]}
spec: {nodeName: node-a, containers: [{name: compute, image: launcher}]}
status: {` + status + `}
`
}

const (
	inDeletion   = `, deletionTimestamp: "2030-01-01T00:00:00Z"`
	podRunning   = `phase: Running, containerStatuses: [{name: compute, image: launcher, imageID: "", ready: true, restartCount: 0, state: {running: {}}}]`
	podNotPlaced = `conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: no node}]`
	notPlaced    = `, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: an older text}]`
)

func startControllerWith(t *testing.T, o virtcontroller.Options, documents ...string) *clustertest.Stage {
	t.Helper()
	s := clustertest.New(t, facts.Kinds())
	for _, doc := range documents {
		s.Load(doc)
	}
	o.Latency = virtcontroller.DefaultLatency
	o.PerCluster, o.PerNode = virtcontroller.DefaultPerCluster, virtcontroller.DefaultPerNode
	if _, err := virtcontroller.New(s.Host(), o); err != nil {
		t.Fatal(err)
	}
	return s
}

// TestVirtControllerInstancePhases checks virt-controller's part of kubevirt.md#phases-of-a-vmi, with one
// reconcile per case.
func TestVirtControllerInstancePhases(t *testing.T) {
	terminating := strings.Replace(ownedPod("phase: Pending"), "uid: launcher,", "uid: launcher"+inDeletion+",", 1)
	migrating := strings.Replace(mig("vm", "Scheduling", ""), "uid: mig-vm", "uid: mig-other", 1)
	ended := strings.Replace(ownedPod("phase: Succeeded"), "finalizers: [x/y], ", "", 1)
	const creation = "create Pod default/virt-launcher-vm-"
	for _, c := range []struct {
		name string
		docs []string
		want string // expected phase of the VMI
		step string // a step that must occur, or must not if prefixed with "!"
		cond string // message of the VMI's PodScheduled condition
	}{
		{"no phase, no pod: pod and Scheduling in one reconcile", []string{unplacedVMI("", "", "")}, "Scheduling", creation, ""},
		{"Pending, no pod: the same", []string{unplacedVMI("Pending", "", "")}, "Scheduling", creation, ""},
		{"Pending, a pod in the cache", []string{unplacedVMI("Pending", "", ""), ownedPod("phase: Pending")}, "Scheduling", "!" + creation, ""},
		{"Pending, in deletion, no pod", []string{unplacedVMI("Pending", inDeletion, "")}, "Failed", "!" + creation, ""},
		{"Pending, a migration is active: no pod", []string{unplacedVMI("Pending", "", ""), migrating}, "Pending", "!" + creation, ""},
		{"Pending, receiver: waits", []string{strings.Replace(unplacedVMI("Pending", "", ""), "annotations: {", `annotations: {kubevirt.io/create-migration-target: "true", `, 1)},
			"WaitingForSync", "!" + creation, ""},
		{"Scheduling, pod unschedulable: copied", []string{unplacedVMI("Scheduling", "", ""), ownedPod(podNotPlaced)}, "Scheduling", "", "no node"},
		{"Scheduling, it was copied before: not refreshed", []string{unplacedVMI("Scheduling", "", notPlaced), ownedPod(podNotPlaced)}, "Scheduling", "", "an older text"},
		{"Scheduling, pod scheduled: removed", []string{unplacedVMI("Scheduling", "", notPlaced), ownedPod("phase: Pending")}, "Scheduling", "", ""},
		{"Scheduling, pod ready", []string{unplacedVMI("Scheduling", "", notPlaced), ownedPod(podRunning)}, "Scheduled", "", ""},
		{"Scheduling, pod ready, instance in deletion", []string{unplacedVMI("Scheduling", inDeletion, ""), ownedPod(podRunning)}, "Scheduling", "delete Pod default/launcher", ""},
		{"Scheduling, no pod: none is created", []string{unplacedVMI("Scheduling", "", notPlaced)}, "Failed", "!" + creation, "an older text"},
		{"Scheduling, pod in deletion", []string{unplacedVMI("Scheduling", "", notPlaced), terminating}, "Failed", "", ""},
		{"Scheduling, pod failed", []string{unplacedVMI("Scheduling", "", ""), ownedPod("phase: Failed")}, "Failed", "", ""},
		{"Scheduled, no pod", []string{unplacedVMI("Scheduled", "", ", nodeName: node-a")}, "Failed", "", ""},
		{"Scheduled, pod on another node", []string{unplacedVMI("Scheduled", "", ", nodeName: node-b"), ownedPod(podRunning)}, "Failed", "", ""},
		{"Running, no pod", []string{unplacedVMI("Running", "", ", nodeName: node-a")}, "Failed", "", ""},
		{"Running, pod ended: left to virt-handler", []string{unplacedVMI("Running", "", ", nodeName: node-a"), ownedPod("phase: Succeeded")}, "Running", "", ""},
		{"Running, in deletion: the pod is deleted", []string{unplacedVMI("Running", inDeletion, ", nodeName: node-a"), ownedPod(podRunning)}, "Running", "delete Pod default/launcher", ""},
		{"in deletion, pod in deletion: not deleted again", []string{unplacedVMI("Running", inDeletion, ", nodeName: node-a"), terminating}, "Running", "!delete Pod", ""},
		{"Failed, a pod: kept, it is not deleted", []string{unplacedVMI("Failed", "", ""), ownedPod(podRunning)}, "Failed", "!delete Pod", ""},
		{"Failed, in deletion, an ended pod: deleted", []string{unplacedVMI("Failed", inDeletion, ""), ended}, "Failed", "delete Pod default/launcher", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{}, c.docs...)
			s.Engine.Advance(17 * time.Millisecond)
			o := s.Object(facts.KindVMI, "default/vm")
			if got := fakekit.String(o, "status", "phase"); got != c.want {
				t.Errorf("want %q, found %q; steps %v", c.want, got, s.Deeds())
			}
			if got := fakekit.String(fakekit.Condition(o, "PodScheduled"), "message"); got != c.cond && c.want != "Failed" {
				t.Errorf("want PodScheduled %q, found %q", c.cond, got)
			}
			step, mustNot := strings.CutPrefix(c.step, "!")
			if found := s.Deeds(step); step != "" && (len(found) == 0) != mustNot {
				t.Errorf("want a step %q: %v, found %v", step, !mustNot, s.Deeds())
			}
		})
	}
}

// TestVirtControllerHandOff checks the fields that are set when a VMI is handed to virt-handler.
func TestVirtControllerHandOff(t *testing.T) {
	s := startControllerWith(t, virtcontroller.Options{}, unplacedVMI("Scheduling", "", ""), ownedPod(podRunning))
	s.Engine.Advance(time.Second)
	o := s.Object(facts.KindVMI, "default/vm")
	found := []any{fakekit.String(o, "status", "nodeName"), fakekit.String(o, "metadata", "labels", "kubevirt.io/nodeName"),
		fakekit.Map(o, "status", "activePods"), fakekit.String(s.Object(fakekit.KindPod, "default/launcher"), "metadata", "labels", "kubevirt.io/nodeName")}
	want := []any{"node-a", "node-a", map[string]any{"launcher": "node-a"}, "node-a"}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Errorf("node name, label, active pods, the pod's label (-want +found):\n%s", diff)
	}
}

// TestVirtControllerFinalizer checks that a finished VMI loses its finalizer once the cache has no pod of it.
// This VMI has no owner, so the VM controller's finalizer is removed too.
func TestVirtControllerFinalizer(t *testing.T) {
	doc := strings.Replace(unplacedVMI("Failed", inDeletion, ""), "finalizers: [", "finalizers: [kubevirt.io/virtualMachineControllerFinalize, ", 1)
	s := startControllerWith(t, virtcontroller.Options{}, doc, ownedPod("phase: Failed"))
	s.Engine.Advance(time.Second)
	want := []any{"kubevirt.io/foregroundDeleteVirtualMachine"}
	if diff := cmp.Diff(want, fakekit.Field(s.Object(facts.KindVMI, "default/vm"), "metadata", "finalizers")); diff != "" {
		t.Errorf("finalizers while the pod is there (-want +found):\n%s", diff)
	}
	s.Patch(fakekit.KindPod, "default/launcher", "", "metadata: {finalizers: null}")
	s.Engine.Advance(2 * time.Second)
	if o := s.Object(facts.KindVMI, "default/vm"); o != nil {
		t.Errorf("want the instance gone, found %v", o["metadata"])
	}
}

// TestVirtControllerReady checks the reasons of the VMI's Ready condition.
func TestVirtControllerReady(t *testing.T) {
	const ready = podRunning + `, conditions: [{type: Ready, status: "True"}]`
	for _, c := range []struct {
		name, phase string
		pod         string
		want        string
	}{
		{"no pod", "Failed", "", "False PodNotExists"},
		{"pod ended", "Failed", ownedPod("phase: Failed"), "False PodTerminating"},
		{"guest not running", "Scheduling", ownedPod(ready), "False GuestNotRunning"},
		{"pod without the condition", "Running", ownedPod(podRunning), "False PodConditionMissing"},
		{"pod ready", "Running", ownedPod(ready), "True "},
	} {
		t.Run(c.name, func(t *testing.T) {
			docs := []string{unplacedVMI(c.phase, "", "")}
			if c.pod != "" {
				docs = append(docs, c.pod)
			}
			s := startControllerWith(t, virtcontroller.Options{}, docs...)
			s.Engine.Advance(oneReconcile)
			r := fakekit.Condition(s.Object(facts.KindVMI, "default/vm"), "Ready")
			if got := fakekit.String(r, "status") + " " + fakekit.String(r, "reason"); got != c.want {
				t.Errorf("want %q, found %q", c.want, got)
			}
		})
	}
}
