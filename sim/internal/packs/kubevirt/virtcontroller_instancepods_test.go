package kubevirt_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller"
)

// TestVirtControllerLostEvent withholds the event for the controller's own write. After the 5 minute expectation
// timeout, v1.6.2 waits for another event, while newer versions requeue the key themselves.
func TestVirtControllerLostEvent(t *testing.T) {
	for _, c := range []struct {
		name string
		head bool
		poke time.Duration // when a pod event arrives; 0 means never
		want []string
	}{
		{"v1.6.2, no event", false, 0, nil},
		{"v1.6.2, an event too early", false, 4 * time.Minute, nil},
		{"v1.6.2, an event later", false, 6 * time.Minute, []string{"6m0.013s"}},
		{"head, no event", true, 0, []string{"5m0.043s"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{Head: c.head}, unplacedVMI("Pending", "", ""), ownedPod("phase: Pending"))
			s.Engine.Advance(3 * time.Millisecond)
			s.Engine.Hold("virt-controller", facts.KindVMI, "")
			// An early event enqueues the key while the expectation is still unsatisfied.
			s.At(20*time.Millisecond, "poke", func() { s.Patch(fakekit.KindPod, "default/launcher", "", "metadata: {labels: {a: b}}") })
			if c.poke > 0 {
				s.At(c.poke, "poke", func() { s.Patch(fakekit.KindPod, "default/launcher", "", "metadata: {labels: {a: c}}") })
			}
			s.Engine.Advance(8 * time.Minute)
			// The second write conflicts, because the cache does not have the first.
			var found []string
			for _, step := range firstStep(s.Deeds("update VirtualMachineInstance", "Conflict")) {
				at, _, _ := strings.Cut(step, " ")
				found = append(found, at)
			}
			if diff := cmp.Diff(c.want, found); diff != "" {
				t.Errorf("second write (-want +found):\n%s", diff)
			}
		})
	}
}

// TestVirtControllerFailedPods checks that Deckhouse's KubeVirt fork keeps the 3 newest failed launcher pods of a
// VMI, and that upstream KubeVirt keeps all.
func TestVirtControllerFailedPods(t *testing.T) {
	docs := []string{unplacedVMI("Running", "", ", nodeName: node-a"), ownedPod(podRunning)}
	for i := range 5 {
		docs = append(docs, strings.NewReplacer("launcher,", fmt.Sprintf("failed%d,", i), "finalizers: [x/y], ", "",
			"namespace: default,", fmt.Sprintf(`namespace: default, creationTimestamp: "2029-12-31T23:0%d:00Z",`, i)).Replace(ownedPod("phase: Failed")))
	}
	for _, c := range []struct {
		name  string
		stock bool
		want  []string
	}{
		{"fork", false, []string{"failed2", "failed3", "failed4", "launcher"}},
		{"stock", true, []string{"failed0", "failed1", "failed2", "failed3", "failed4", "launcher"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{Stock: c.stock}, docs...)
			s.Engine.Advance(time.Second)
			var left []string
			for _, o := range s.API.List(fakekit.KindPod, "default") {
				left = append(left, o.Ref().Name)
			}
			if diff := cmp.Diff(c.want, left); diff != "" {
				t.Errorf("pods (-want +found):\n%s", diff)
			}
		})
	}
}

// TestVirtControllerContainerName checks that Deckhouse's KubeVirt fork uses a different name for the compute
// container.
func TestVirtControllerContainerName(t *testing.T) {
	for stock, want := range map[bool]string{false: "d8v-compute", true: "compute"} {
		s := startControllerWith(t, virtcontroller.Options{Stock: stock}, unplacedVMI("Pending", "", ""))
		s.Engine.Advance(time.Second)
		pods := s.API.List(fakekit.KindPod, "default")
		if len(pods) != 1 {
			t.Fatalf("stock=%v: want one pod, found %d", stock, len(pods))
		}
		if got := fakekit.String(fakekit.Items(pods[0].Content(), "spec", "containers")[0], "name"); got != want {
			t.Errorf("stock=%v: want the container %q, found %q", stock, want, got)
		}
	}
}

// TestVirtControllerNodeLost checks that a node counts as lost after 5 minutes without a heartbeat and is then
// checked every minute. The VMI's pod has terminated, but no virt-handler is left on the node to
// update the VMI.
func TestVirtControllerNodeLost(t *testing.T) {
	const node = `
apiVersion: v1
kind: Node
metadata: {name: node-a}
status: {conditions: [{type: Ready, status: "True"}]}
`
	notReady := "status: {conditions: [{type: Ready, status: Unknown}]}"
	for _, c := range []struct {
		name   string
		ended  time.Duration // when the pod terminates; 0 means never
		back   time.Duration // when the node recovers; 0 means never
		phases []string
	}{
		{"pod ended before", time.Minute, 0, []string{"6m0.003s Failed"}},
		{"pod ends between two checks", 7*time.Minute + 10*time.Second, 0, []string{"8m0.003s Failed"}},
		{"a live pod keeps the instance", 0, 0, nil},
		{"the node is back in time", time.Minute, 5 * time.Minute, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := startControllerWith(t, virtcontroller.Options{}, unplacedVMI("Running", "", ", nodeName: node-a"), ownedPod(podRunning), node)
			phases := s.Watch(facts.KindVMI, "default/vm", "status", "phase")
			*phases = nil
			s.At(time.Minute, "lose", func() { s.Patch(fakekit.KindNode, "node-a", fakekit.Status, notReady) })
			if c.ended > 0 {
				s.At(c.ended, "end", func() { s.Patch(fakekit.KindPod, "default/launcher", fakekit.Status, "status: {phase: Failed}") })
			}
			if c.back > 0 {
				s.At(c.back, "back", func() {
					s.Patch(fakekit.KindNode, "node-a", fakekit.Status, `status: {conditions: [{type: Ready, status: "True"}]}`)
				})
			}
			s.Engine.Advance(time.Hour)
			var failed []string
			for _, p := range *phases {
				if strings.HasSuffix(p, "Failed") {
					failed = append(failed, p)
				}
			}
			if diff := cmp.Diff(c.phases, failed); diff != "" {
				t.Errorf("phases (-want +found):\n%s", diff)
			}
			if timers := s.Deeds("timer Node"); len(timers) > 2 {
				t.Errorf("want no needless node check, found %v", timers)
			}
		})
	}
}
