package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virthandler"
)

// scheduled is a VMI immediately after virt-controller handed it over.
const scheduled = `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstance
metadata: {name: vm, namespace: default, uid: vmi-1, finalizers: [x/y], labels: {kubevirt.io/nodeName: node-a}}
spec: {domain: {devices: {}}}
status: {phase: Scheduled, nodeName: node-a}
`

// TestDomain checks virt-handler's part of kubevirt.md#phases-of-a-vmi.
func TestDomain(t *testing.T) {
	launcher := func(uid, node string) *fakekit.Pod {
		r := startHandler(t, 0, "\napiVersion: v1\nkind: Pod\nmetadata: {name: launcher-on-"+node+", namespace: default, labels: {vm.kubevirt.io/name: vm, kubevirt.io/created-by: "+uid+
			"}}\nspec: {nodeName: "+node+", containers: [{name: compute, image: i}]}")
		return fakekit.ReadPod(r.API.List(fakekit.KindPod, "default")[0])
	}
	ends := func(at time.Duration, uid, node string, succeeded bool) func(*handlerRun) {
		pod := launcher(uid, node)
		return func(r *handlerRun) { r.At(at, "exit", func() { r.launchers.onExit(pod, succeeded) }) }
	}
	remove := func(at time.Duration) func(*handlerRun) {
		return func(r *handlerRun) { r.At(at, "delete", func() { r.Delete(facts.KindVMI, "default/vm") }) }
	}
	guest := func(at time.Duration, action string) func(*handlerRun) {
		return func(r *handlerRun) {
			r.At(at, "guest", func() {
				r.Patch(facts.KindVMI, "default/vm", "", "metadata: {annotations: {vmreplay/guest: "+action+"}}")
			})
		}
	}
	running := "1.005s Running"
	for _, c := range []struct {
		name    string
		vmi     string
		missing bool // the VMI's launcher pod is not found
		do      func(r *handlerRun)
		want    []string // expected phases of the VMI, from Scheduled on
		exits   []string
	}{
		{"Scheduled: the domain starts", scheduled, false, func(*handlerRun) {}, []string{running}, nil},
		{"the guest shuts down", scheduled, false, guest(10*time.Second, "shutdown"),
			[]string{running, "10.005s Succeeded"}, []string{"10.003s default/launcher-on-node-a true"}},
		{"the guest crashes", scheduled, false, guest(10*time.Second, "crash"),
			[]string{running, "10.005s Failed"}, []string{"10.003s default/launcher-on-node-a false"}},
		{"an unknown guest action is ignored", scheduled, false, guest(10*time.Second, "dance"), []string{running}, nil},
		{"a guest that is not running yet waits", scheduled, false, guest(500*time.Millisecond, "shutdown"),
			[]string{running, "1.01s Succeeded"}, []string{"1.008s default/launcher-on-node-a true"}},
		{"deleted: the guest is shut down", scheduled, false, remove(10 * time.Second),
			[]string{running, "11.005s Succeeded"}, []string{"11.003s default/launcher-on-node-a true"}},
		{"deleted before it runs", scheduled, false, remove(500 * time.Millisecond),
			[]string{"1.505s Failed"}, []string{"1.503s default/launcher-on-node-a true"}},
		{"its launcher exits cleanly", scheduled, false, ends(10*time.Second, "vmi-1", "node-a", true), []string{running, "10.002s Succeeded"}, nil},
		{"its launcher fails", scheduled, false, ends(10*time.Second, "vmi-1", "node-a", false), []string{running, "10.002s Failed"}, nil},
		{"its launcher ends before the domain runs", scheduled, false, ends(500*time.Millisecond, "vmi-1", "node-a", true), []string{"502ms Failed"}, nil},
		{"an earlier instance's launcher ends", scheduled, false, ends(10*time.Second, "vmi-0", "node-a", false), []string{running}, nil},
		// An unresponsive launcher fails the VMI when the 30 s watchdog expires.
		{"no launcher", scheduled, true, func(*handlerRun) {}, []string{"30.005s Failed"}, nil},
		{"a launcher in time", scheduled, true, func(r *handlerRun) {
			r.At(20*time.Second, "appear", func() { r.launchers.missing = false })
		}, []string{"31.006s Running"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startHandler(t, virthandler.DefaultTransfer, c.vmi)
			r.launchers.missing = c.missing
			phases := r.Watch(facts.KindVMI, "default/vm", "status", "phase")
			*phases = nil
			c.do(r)
			r.Engine.Advance(time.Minute)
			var found []string
			for _, p := range *phases {
				if !strings.HasSuffix(p, " Scheduled") {
					found = append(found, p)
				}
			}
			if diff := cmp.Diff(c.want, found); diff != "" {
				t.Errorf("phases (-want +found):\n%s", diff)
			}
			if diff := cmp.Diff(c.exits, r.launchers.exits); diff != "" {
				t.Errorf("exits (-want +found):\n%s", diff)
			}
		})
	}
}

// TestGraceEnds checks that a VMI fails if its guest is killed at the end of its termination grace
// period.
func TestGraceEnds(t *testing.T) {
	for _, c := range []struct {
		name     string
		shutdown time.Duration
		want     string
	}{
		{"in time", 30 * time.Second, "Succeeded"},
		{"too slow", 31 * time.Second, "Failed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startHandlerWith(t, virthandler.Options{Latency: virthandler.DefaultLatency, Start: virthandler.DefaultStart, Shutdown: c.shutdown}, scheduled)
			r.At(10*time.Second, "delete", func() { r.Delete(facts.KindVMI, "default/vm") })
			r.Engine.Advance(time.Minute)
			if got := fakekit.String(r.Object(facts.KindVMI, "default/vm"), "status", "phase"); got != c.want {
				t.Errorf("want %s, found %q", c.want, got)
			}
		})
	}
}

// TestRunningFields checks what other components see once a domain is running.
func TestRunningFields(t *testing.T) {
	r := startHandler(t, virthandler.DefaultTransfer, scheduled)
	r.Engine.Advance(5 * time.Second)
	o := r.Object(facts.KindVMI, "default/vm")
	if got := fakekit.String(fakekit.Condition(o, "LiveMigratable"), "status"); got != "True" {
		t.Errorf("want LiveMigratable, found %q", got)
	}
	if diff := cmp.Diff([]string{"default/launcher-on-node-a"}, r.launchers.started); diff != "" {
		t.Errorf("launchers notified (-want +found):\n%s", diff)
	}
}
