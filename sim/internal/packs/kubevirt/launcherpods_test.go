package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/launcherpods"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virthandler"
)

const podOnNode = `
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: default, uid: pod-1}
spec: {nodeName: node-a, restartPolicy: Never, containers: [{name: compute, image: launcher}]}
`

const runningStatus = "status: {phase: Running, containerStatuses: [{name: compute, image: launcher, imageID: '', ready: true, restartCount: 0, state: {running: {}}}]}"

// onKubelets starts a fake kubelet with the given pod, and returns its launchers with an exit
// handler registered.
func onKubelets(t *testing.T, pod string) (*clustertest.Stage, virthandler.Launchers) {
	t.Helper()
	s := clustertest.New(t, nil)
	s.Load(pod)
	k, err := kubelet.New(s.Host(), kubelet.Options{StartLatency: latency.PodStart, StopLatency: latency.PodStop})
	if err != nil {
		t.Fatal(err)
	}
	l := launcherpods.On(k)
	l.OnExit(func(*fakekit.Pod, bool) {})
	return s, l
}

// TestMachineWait checks that a launcher whose domain never starts exits after 240 to 360 s.
func TestMachineWait(t *testing.T) {
	virt := strings.Replace(podOnNode, "uid: pod-1", "uid: pod-1, labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1}", 1)
	remove := func(s *clustertest.Stage, _ virthandler.Launchers) {
		s.At(time.Minute, "delete", func() { s.Delete("Pod", "default/one") })
	}
	appear := func(s *clustertest.Stage, l virthandler.Launchers) {
		s.At(200*time.Second, "appear", func() { l.Started("default/one") })
	}
	for _, c := range []struct {
		name  string
		pod   string
		do    func(*clustertest.Stage, virthandler.Launchers)
		waits int // number of wait timers that fire
		phase string
	}{
		{"no machine", virt, func(*clustertest.Stage, virthandler.Launchers) {}, 2, "Failed"},
		{"a machine in time", virt, appear, 0, "Running"},
		{"the pod goes before", virt, remove, 0, ""},
		{"no launcher", podOnNode, func(*clustertest.Stage, virthandler.Launchers) {}, 0, "Running"},
		{"a launcher that ran before the kubelet came", virt + runningStatus, func(*clustertest.Stage, virthandler.Launchers) {}, 0, "Running"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, l := onKubelets(t, c.pod)
			c.do(r, l)
			r.Engine.Advance(10 * time.Minute)
			if got := r.Deeds("no machine after"); len(got) != c.waits {
				t.Errorf("want %d timers, found %v", c.waits, got)
			}
			if got := fakekit.String(r.Object("Pod", "default/one"), "status", "phase"); got != c.phase {
				t.Errorf("want phase %q, found %q", c.phase, got)
			}
		})
	}
	t.Run("the end is 240 to 360 s after the start", func(t *testing.T) {
		r, _ := onKubelets(t, virt)
		r.Engine.Advance(10 * time.Minute)
		end, _, _ := strings.Cut(r.Deeds("containers exited")[0], " ")
		at, err := time.ParseDuration(end)
		if err != nil || at < 242*time.Second || at > 363*time.Second {
			t.Errorf("want it between 242 and 363 s, found %s (%v)", end, err)
		}
	})
}

func TestFindLauncher(t *testing.T) {
	r, l := onKubelets(t, strings.Replace(podOnNode, "uid: pod-1", "uid: pod-1, labels: {kubevirt.io/created-by: vmi-1}", 1))
	find := func() []string {
		return []string{l.Find("vmi-1", "node-a"), l.Find("vmi-1", "node-b"), l.Find("vmi-2", "node-a")}
	}
	r.Engine.Advance(time.Second)
	if diff := cmp.Diff([]string{"", "", ""}, find()); diff != "" {
		t.Errorf("before the containers run (-want +found):\n%s", diff)
	}
	r.Engine.Advance(3 * time.Second)
	if diff := cmp.Diff([]string{"default/one", "", ""}, find()); diff != "" {
		t.Errorf("then (-want +found):\n%s", diff)
	}
}
