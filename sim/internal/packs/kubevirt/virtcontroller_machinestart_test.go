package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller"
)

// newKVM is a VM that the controller has not reconciled yet.
const newKVM = `
apiVersion: kubevirt.io/v1
kind: VirtualMachine
metadata: {name: vm, namespace: default, uid: kvm, generation: 3}
spec: {runStrategy: Always, template: {metadata: {labels: {app: web}, annotations: {note: kept}}, spec: {nodeSelector: {zone: one},
  domain: {cpu: {sockets: 2}, memory: {guest: 1536Mi}, devices: {}}}}}
`

// TestVirtControllerStartedInstance checks the contents of the VMI and the revision that a start creates.
func TestVirtControllerStartedInstance(t *testing.T) {
	s := startControllerWith(t, virtcontroller.Options{}, newKVM)
	s.Engine.Advance(29 * time.Millisecond)
	vmi := s.Object(facts.KindVMI, "default/vm")
	for _, c := range []struct {
		name string
		want any
		path []string
	}{
		{"labels", map[string]any{"app": "web"}, []string{"metadata", "labels"}},
		{"annotations", map[string]any{"note": "kept", "kubevirt.io/vm-generation": "3"}, []string{"metadata", "annotations"}},
		{"finalizers", []any{"kubevirt.io/virtualMachineControllerFinalize", "kubevirt.io/foregroundDeleteVirtualMachine"}, []string{"metadata", "finalizers"}},
		{"owner", []any{map[string]any{"apiVersion": "kubevirt.io/v1", "kind": "VirtualMachine", "name": "vm", "uid": "kvm",
			"controller": true, "blockOwnerDeletion": true}}, []string{"metadata", "ownerReferences"}},
		{"placement", map[string]any{"zone": "one"}, []string{"spec", "nodeSelector"}},
		{"CPU", map[string]any{"sockets": int64(2), "maxSockets": int64(8)}, []string{"spec", "domain", "cpu"}},
		{"memory", map[string]any{"guest": "1536Mi", "maxGuest": "6Gi"}, []string{"spec", "domain", "memory"}},
		{"phase", "Pending", []string{"status", "phase"}},
		{"revision", "revision-start-vm-kvm-3", []string{"status", "virtualMachineRevisionName"}},
	} {
		if diff := cmp.Diff(c.want, fakekit.Field(vmi, c.path...)); diff != "" {
			t.Errorf("%s (-want +found):\n%s", c.name, diff)
		}
	}
	revision := s.Object(facts.KindRevision, "default/revision-start-vm-kvm-3")
	spec := fakekit.Field(s.Object(facts.KindVM, "default/vm"), "spec")
	if diff := cmp.Diff(spec, fakekit.Field(revision, "data", "spec")); diff != "" {
		t.Errorf("revision's spec (-want +found):\n%s", diff)
	}
}

// TestMachineExpectations checks that the controller writes only the status while the VMI it
// created is missing from its cache. It must not create another for 5 minutes, whatever events
// arrive (kubevirt.md#expectations).
func TestMachineExpectations(t *testing.T) {
	for _, c := range []struct {
		name string
		head bool
		want []string // times of the attempts to create the VMI
	}{
		// The VM event at 6 minutes finds the expectation expired.
		{"v1.6.2", false, []string{"28ms", "6m0.014s"}},
		{"head", true, []string{"28ms", "5m0.039s"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{Head: c.head}, newKVM)
			s.Engine.Advance(10 * time.Millisecond)
			s.Engine.Hold("virt-controller", facts.KindVMI, "")
			for _, at := range []time.Duration{time.Minute, 6 * time.Minute} {
				s.At(at, "poke", func() { s.Patch(facts.KindVM, "default/vm", "", `metadata: {labels: {poke: "`+at.String()+`"}}`) })
			}
			s.Engine.Advance(2 * time.Minute)
			if got := fakekit.String(s.Object(facts.KindVM, "default/vm"), "status", "printableStatus"); got != "Starting" {
				t.Errorf("want the status written while the expectation is open, found %q", got)
			}
			s.Engine.Advance(6*time.Minute + time.Second)
			var found []string
			for _, step := range s.Deeds("create VirtualMachineInstance") {
				at, _, _ := strings.Cut(step, " ")
				found = append(found, at)
			}
			if diff := cmp.Diff(c.want, found[:min(2, len(found))]); diff != "" {
				t.Errorf("creations (-want +found):\n%s", diff)
			}
			if got := conditionOf(s, facts.KindVM, "Failure", "reason"); got != "FailedCreate" {
				t.Errorf("want the second creation to fail and to be shown, found %q", got)
			}
		})
	}
}

// TestVirtControllerClaim checks that a VMI without an owner is adopted, and that a VMI of another VM is left
// alone.
func TestVirtControllerClaim(t *testing.T) {
	orphan := func(owner string) string {
		return `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstance
metadata: {name: vm, namespace: default, uid: vmi-vm, annotations: {kubevirt.io/latest-observed-api-version: v1}` + owner + `}
spec: {domain: {devices: {}}}
status: {phase: Running, nodeName: node-a}
`
	}
	for _, c := range []struct{ name, owner, want, status string }{
		{"no owner", "", "kvm", "Running"},
		{"another owner", ", ownerReferences: [{apiVersion: v1, kind: VirtualMachine, name: vm, uid: other, controller: true}]", "other", "Stopped"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{}, strings.Replace(newKVM, "Always", "Manual", 1), orphan(c.owner), ownedPod(podRunning))
			s.Engine.Advance(time.Second)
			if got := fakekit.OwnerOf(s.Object(facts.KindVMI, "default/vm")).UID; got != c.want {
				t.Errorf("want the owner %q, found %q", c.want, got)
			}
			if got := fakekit.String(s.Object(facts.KindVM, "default/vm"), "status", "printableStatus"); got != c.status {
				t.Errorf("want %s, found %q", c.status, got)
			}
		})
	}
}

// TestConditionsMirrored checks that the VM mirrors each VMI condition for as long as the VMI has
// it, and keeps its own conditions.
func TestConditionsMirrored(t *testing.T) {
	docs := kvm(startedTemplate, "Running", migratable+`, {type: Paused, status: "True", reason: PausedByUser, message: m}`, "")
	docs[0] += `status: {conditions: [{type: Failure, status: "True", reason: FailedCreate}, {type: Synchronized, status: "False", reason: old}]}`
	s := startControllerWith(t, virtcontroller.Options{Stock: true}, docs...)
	s.Engine.Advance(time.Second)
	var found []string
	for _, c := range fakekit.Items(s.Object(facts.KindVM, "default/vm"), "status", "conditions") {
		found = append(found, fakekit.String(c, "type")+"="+fakekit.String(c, "status")+" "+fakekit.String(c, "reason"))
	}
	want := []string{"Ready=False PodConditionMissing", "LiveMigratable=True ", "Paused=True PausedByUser"}
	if diff := cmp.Diff(want, found); diff != "" {
		t.Errorf("conditions (-want +found):\n%s", diff)
	}
}
