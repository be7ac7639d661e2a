package cluster_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
)

// wire is a network with one port, for pods with the label "port".
type wire struct {
	installed bool
	plugged   []string // the nodes on which the port is plugged
	changed   func()
}

func (w *wire) PortsOf(pod *fakekit.Pod) []string {
	if port := pod.Label("port"); port != "" {
		return []string{port}
	}
	return nil
}
func (w *wire) Plug(_, node string) { w.plugged = append(w.plugged, node) }
func (w *wire) Unplug(_, node string) {
	w.plugged = slices.DeleteFunc(w.plugged, func(n string) bool { return n == node })
}
func (w *wire) Installed(string, string) bool { return w.installed }
func (w *wire) OnChange(f func())             { w.changed = f }

func (w *wire) set(installed bool) {
	w.installed = installed
	w.changed()
}

const withPort = `
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: default, uid: pod-1, labels: {port: web}}
spec: {nodeName: node-a, containers: [{name: web, image: web}], readinessGates: [{conditionType: example.com/open}]}
`

const runningPod = `
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: default, uid: pod-1, labels: {port: web}}
spec: {nodeName: node-a, restartPolicy: Never, containers: [{name: web, image: web}]}
status: {phase: Running, containerStatuses: [{name: web, image: web, imageID: "", ready: true, restartCount: 0, state: {running: {}}}]}
`

const plainPod = `
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: default, uid: pod-1}
spec: {nodeName: node-a, containers: [{name: web, image: web}]}
`

type kubeletRun struct {
	*clustertest.Stage
	wire    *wire
	kubelet *kubelet.Kubelet
	starts  []string
	exits   []string
}

func (r *kubeletRun) Started(pod *fakekit.Pod) {
	r.starts = append(r.starts, fmt.Sprintf("%s %s", r.Engine.Elapsed(), pod.Key()))
}

func (r *kubeletRun) Exited(pod *fakekit.Pod, succeeded bool) {
	r.exits = append(r.exits, fmt.Sprintf("%s %s %v", r.Engine.Elapsed(), pod.Key(), succeeded))
}

func startKubelet(t *testing.T, pod string) *kubeletRun {
	t.Helper()
	return startKubeletWith(t, pod, kubelet.Options{StartLatency: latency.PodStart, StopLatency: latency.PodStop})
}

func startKubeletWith(t *testing.T, pod string, o kubelet.Options) *kubeletRun {
	t.Helper()
	r := &kubeletRun{Stage: clustertest.New(t, nil), wire: &wire{}}
	r.Load(pod)
	var err error
	o.Network = r.wire
	r.kubelet, err = kubelet.New(r.Host(), o)
	if err != nil {
		t.Fatal(err)
	}
	r.kubelet.Tell(r)
	return r
}

const (
	timer = "kubelet: timer Pod default/one "
	patch = "kubelet: patch Pod default/one status #"
)

func TestKubelet(t *testing.T) {
	install := func(at time.Duration) func(*kubeletRun) {
		return func(r *kubeletRun) { r.At(at, "install", func() { r.wire.set(true) }) }
	}
	remove := func(at time.Duration) func(*kubeletRun) {
		return func(r *kubeletRun) { r.At(at, "delete", func() { r.Delete("Pod", "default/one") }) }
	}
	for _, c := range []struct {
		name    string
		pod     string
		do      func(r *kubeletRun)
		want    []string
		phase   string // expected final phase; "" if the pod is gone
		plugged []string
		exits   []string
	}{
		{name: "a pod without ports starts at once", pod: plainPod, do: func(*kubeletRun) {},
			want: []string{"2.002s " + timer + "containers started #1", "2.003s " + patch + "1"}, phase: "Running"},
		{name: "a port that is already installed", pod: withPort, do: func(r *kubeletRun) { r.wire.installed = true },
			want: []string{"2.002s " + timer + "containers started #1", "2.003s " + patch + "1"}, phase: "Running", plugged: []string{"node-a"}},
		// CNI ADD polls at 2 ms + n·500 ms, for at most 30 s.
		{name: "the poll after the port came", pod: withPort, do: install(1234 * time.Millisecond),
			want:  []string{"1.502s " + timer + "CNI ADD poll #1", "3.502s " + timer + "containers started #1", "3.503s " + patch + "1"},
			phase: "Running", plugged: []string{"node-a"}},
		{name: "a port that comes exactly at a poll", pod: withPort, do: install(1502 * time.Millisecond),
			want:  []string{"1.502s " + timer + "CNI ADD poll #1", "3.502s " + timer + "containers started #1", "3.503s " + patch + "1"},
			phase: "Running", plugged: []string{"node-a"}},
		{name: "a port that is gone again at the poll", pod: withPort, do: func(r *kubeletRun) {
			install(1100 * time.Millisecond)(r)
			r.At(1200*time.Millisecond, "uninstall", func() { r.wire.set(false) })
			install(2100 * time.Millisecond)(r)
		}, want: []string{"1.502s " + timer + "CNI ADD poll #1", "2.502s " + timer + "CNI ADD poll #2",
			"4.502s " + timer + "containers started #1", "4.503s " + patch + "1"}, phase: "Running", plugged: []string{"node-a"}},
		// CNI ADD waits 30 s for the ports, and the sandbox is retried 10 s later.
		{name: "a port that never comes", pod: withPort, do: func(*kubeletRun) {}, want: []string{
			"30.002s " + timer + "CNI ADD timed out after 30s #1", "40.002s " + timer + "sandbox retry after 10s #1",
			"1m10.002s " + timer + "CNI ADD timed out after 30s #2", "1m20.002s " + timer + "sandbox retry after 10s #2",
		}, phase: "Pending", plugged: []string{"node-a"}},
		{name: "a port that comes between two tries", pod: withPort, do: install(35 * time.Second), want: []string{
			"30.002s " + timer + "CNI ADD timed out after 30s #1", "40.002s " + timer + "sandbox retry after 10s #1",
			"42.002s " + timer + "containers started #1", "42.003s " + patch + "1",
		}, phase: "Running", plugged: []string{"node-a"}},
		{name: "a port that comes after the last poll", pod: withPort, do: install(29600 * time.Millisecond), want: []string{
			"30.002s " + timer + "CNI ADD timed out after 30s #1", "40.002s " + timer + "sandbox retry after 10s #1",
			"42.002s " + timer + "containers started #1", "42.003s " + patch + "1",
		}, phase: "Running", plugged: []string{"node-a"}},
		{name: "a running pod is deleted", pod: runningPod, do: remove(10 * time.Second), want: []string{
			"11.002s " + timer + "containers stopped #1", "11.003s " + patch + "1", "11.004s kubelet: delete Pod default/one #1",
		}, exits: []string{"11.002s default/one true"}},
		{name: "a pod that waits for its port is deleted", pod: withPort, do: remove(10 * time.Second), want: []string{
			"10.003s " + patch + "1", "10.004s kubelet: delete Pod default/one #1"}},
		{name: "a running pod is deleted by force", pod: runningPod, do: func(r *kubeletRun) {
			r.At(10*time.Second, "delete", func() {
				var now int64
				w := fakekit.New(r.Host(), "timeline").Delete(podRef, "", &now)
				if _, err := w.Do(); err != nil {
					t.Fatal(err)
				}
			})
		}, want: []string{"10.002s " + timer + "containers stopped #1", "10.003s " + patch + "1 => 404 NotFound",
			"10.004s kubelet: delete Pod default/one #1 => 404 NotFound"}, exits: []string{"10.002s default/one false"}},
		// The kubelet relists containers every second.
		{name: "the containers exit on their own", pod: runningPod, do: func(r *kubeletRun) {
			r.At(10200*time.Millisecond, "exit", func() { r.kubelet.Exit("default/one", true) })
		}, want: []string{"11s " + timer + "containers exited (relist 1s) #1", "11.001s " + patch + "1"}, phase: "Succeeded"},
		{name: "the containers fail, and the pod is deleted before the relist", pod: runningPod, do: func(r *kubeletRun) {
			r.At(10200*time.Millisecond, "exit", func() { r.kubelet.Exit("default/one", false) })
			remove(10500 * time.Millisecond)(r)
		}, want: []string{"11s " + timer + "containers exited (relist 1s) #1", "11.001s " + patch + "1", "11.002s kubelet: delete Pod default/one #1"}},
		{name: "another client marks the pod as failed", pod: runningPod, do: func(r *kubeletRun) {
			r.At(10*time.Second, "end", func() { r.Patch("Pod", "default/one", fakekit.Status, "status: {phase: Failed}") })
		}, phase: "Failed"},
		{name: "another client marks the pod as failed and deletes it", pod: runningPod, do: func(r *kubeletRun) {
			r.At(10*time.Second, "end", func() { r.Patch("Pod", "default/one", fakekit.Status, "status: {phase: Failed}") })
			remove(20 * time.Second)(r)
		}, want: []string{"20.003s kubelet: delete Pod default/one #1 => 404 NotFound"}},
		{name: "another client marks the pod as running", pod: withPort, do: func(r *kubeletRun) {
			r.At(10*time.Second, "start", func() { r.Patch("Pod", "default/one", fakekit.Status, "status: {phase: Running}") })
		}, phase: "Running", plugged: []string{"node-a", "node-a"}},
		{name: "the readiness gate opens", pod: withPort, do: func(r *kubeletRun) {
			r.wire.installed = true
			r.At(10*time.Second, "unpause", func() {
				r.Patch("Pod", "default/one", fakekit.Status, `status: {conditions: [{type: ContainersReady, status: "True"}, {type: Ready, status: "False"}, {type: example.com/open, status: "True"}]}`)
			})
		}, want: []string{"2.002s " + timer + "containers started #1", "2.003s " + patch + "1", "10.003s " + patch + "2"}, phase: "Running", plugged: []string{"node-a"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := startKubelet(t, c.pod)
			c.do(r)
			r.Engine.Advance(100 * time.Second)
			if diff := cmp.Diff(c.want, r.Deeds("kubelet: ")); diff != "" {
				t.Errorf("steps (-want +found):\n%s", diff)
			}
			if got := fakekit.String(r.Object("Pod", "default/one"), "status", "phase"); got != c.phase {
				t.Errorf("want phase %q, found %q", c.phase, got)
			}
			if diff := cmp.Diff(c.plugged, r.wire.plugged); diff != "" && len(c.plugged)+len(r.wire.plugged) > 0 {
				t.Errorf("plugged (-want +found):\n%s", diff)
			}
			if diff := cmp.Diff(c.exits, r.exits); diff != "" {
				t.Errorf("exits (-want +found):\n%s", diff)
			}
		})
	}
}

func TestKubeletRuns(t *testing.T) {
	r := startKubelet(t, plainPod)
	runs := func() []bool { return []bool{r.kubelet.Runs("default/one"), r.kubelet.Runs("default/two")} }
	r.Engine.Advance(time.Second)
	before := runs()
	r.Engine.Advance(3 * time.Second)
	then := runs()
	r.kubelet.Exit("default/one", true)
	if diff := cmp.Diff([][]bool{{false, false}, {true, false}, {false, false}}, [][]bool{before, then, runs()}); diff != "" {
		t.Errorf("before the containers run, then, after their exit (-want +found):\n%s", diff)
	}
}
