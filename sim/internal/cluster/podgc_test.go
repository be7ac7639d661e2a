package cluster_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/podgc"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const nodeA = `
apiVersion: v1
kind: Node
metadata: {name: node-a}
`

func podInPhase(meta, spec, phase string) string {
	return `
apiVersion: v1
kind: Pod
metadata: {name: one, namespace: default` + meta + `}
spec: {` + spec + `containers: [{name: compute, image: i}]}
status: {phase: ` + phase + `}
`
}

// TestPodGCNodesUnseen checks that a collector with a stale node cache asks the API server before it
// treats a pod as orphaned.
func TestPodGCNodesUnseen(t *testing.T) {
	s := clustertest.New(t, nil, engine.Fault{Point: "kube-controller-manager: deliver Node node-a ADDED #1", Delay: 5 * time.Minute})
	s.Load(nodeA + "---" + podInPhase("", "nodeName: node-a, ", "Running"))
	if _, err := podgc.New(s.Host(), podgc.Options{}); err != nil {
		t.Fatal(err)
	}
	s.Engine.Advance(time.Hour)
	const tick = " kube-controller-manager: timer Pod collect garbage (every 20s) #"
	if diff := cmp.Diff([]string{"20s" + tick + "1", "1m0s" + tick + "2"}, s.Deeds("kube-controller-manager")); diff != "" {
		t.Errorf("steps (-want +found):\n%s", diff)
	}
	if got := fakekit.String(s.Object(fakekit.KindPod, "default/one"), "status", "phase"); got != string(corev1.PodRunning) {
		t.Errorf("want the pod running, found %q", got)
	}
}

// TestPodGC checks that a terminating pod without a node fails at the next tick, and a pod
// whose node is gone 40 s after that.
func TestPodGC(t *testing.T) {
	const (
		held  = ", finalizers: [x/y]"
		bound = "nodeName: node-a, "
		gc    = "kube-controller-manager: "
		tick  = gc + "timer Pod collect garbage (every 20s) #"
		fail  = gc + "patch Pod default/one status #1"
		gone  = gc + "delete Pod default/one #1"
	)
	deletePod := func(at time.Duration) func(*clustertest.Stage) {
		return func(s *clustertest.Stage) { s.At(at, "delete", func() { s.Delete(fakekit.KindPod, "default/one") }) }
	}
	deleteNode := func(s *clustertest.Stage) {
		s.At(30*time.Second, "lose", func() { s.Delete(fakekit.KindNode, "node-a") })
	}
	fenceNode := func(ready string) func(*clustertest.Stage) {
		return func(s *clustertest.Stage) {
			s.At(30*time.Second, "fence", func() {
				s.Patch(fakekit.KindNode, "node-a", "status", `status: {conditions: [{type: Ready, status: "`+ready+`"}]}`)
				s.Patch(fakekit.KindNode, "node-a", "", "spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}")
			})
		}
	}
	for _, c := range []struct {
		name   string
		pod    string
		offset time.Duration
		do     func(s *clustertest.Stage)
		want   []string
		phase  string // final phase; "" if the pod is gone
	}{
		{"unscheduled, held by a finalizer", podInPhase(held, "", "Pending"), 0, deletePod(5 * time.Second),
			[]string{"20s " + tick + "1", "20.001s " + fail, "20.002s " + gone}, "Failed"},
		{"ticks with an offset", podInPhase(held, "", "Pending"), 6 * time.Second, deletePod(5 * time.Second),
			[]string{"6s " + tick + "1", "6.001s " + fail, "6.002s " + gone}, "Failed"},
		{"just too late for a tick", podInPhase(held, "", "Pending"), 5 * time.Second, deletePod(5 * time.Second),
			[]string{"25s " + tick + "1", "25.001s " + fail, "25.002s " + gone}, "Failed"},
		{"unscheduled, no finalizer: gone at once", podInPhase("", "", "Pending"), 0, deletePod(5 * time.Second), nil, ""},
		{"the finalizer goes before the tick", podInPhase(held, "", "Pending"), 0, func(s *clustertest.Stage) {
			deletePod(5 * time.Second)(s)
			s.At(10*time.Second, "let go", func() { s.Patch(fakekit.KindPod, "default/one", "", "metadata: {finalizers: null}") })
		}, nil, ""},
		{"unscheduled, not in deletion", podInPhase(held, "", "Pending"), 0, func(*clustertest.Stage) {}, nil, "Pending"},
		{"bound, in deletion: left to the kubelet", podInPhase(held, bound, "Running"), 0, deletePod(5 * time.Second), nil, "Running"},
		{"out of service, in deletion", podInPhase("", bound, "Running"), 0, func(s *clustertest.Stage) {
			deletePod(5 * time.Second)(s)
			fenceNode("Unknown")(s)
		}, []string{"40s " + tick + "1", "40.001s " + fail, "40.002s " + gone}, ""},
		{"out of service, not in deletion", podInPhase("", bound, "Running"), 0, fenceNode("Unknown"), nil, "Running"},
		{"tainted as out of service, but ready", podInPhase("", bound, "Running"), 0, func(s *clustertest.Stage) {
			deletePod(5 * time.Second)(s)
			fenceNode("True")(s)
		}, nil, "Running"},
		{"orphaned", podInPhase("", bound, "Running"), 0, deleteNode,
			[]string{"40s " + tick + "1", "1m20s " + tick + "2", "1m20.001s " + fail, "1m20.002s " + gone}, ""},
		{"orphaned, and ended before", podInPhase("", bound, "Succeeded"), 0, deleteNode,
			[]string{"40s " + tick + "1", "1m20s " + tick + "2", "1m20.001s " + gone}, ""},
		{"the node returns during the quarantine", podInPhase("", bound, "Running"), 0, func(s *clustertest.Stage) {
			deleteNode(s)
			s.At(time.Minute, "back", func() { s.Load(nodeA) })
		}, []string{"40s " + tick + "1"}, "Running"},
		{"the node is back before the tick", podInPhase("", bound, "Running"), 0, func(s *clustertest.Stage) {
			deleteNode(s)
			s.At(35*time.Second, "back", func() { s.Load(nodeA) })
		}, nil, "Running"},
	} {
		t.Run(c.name, func(t *testing.T) {
			play := func() *clustertest.Stage {
				s := clustertest.New(t, nil)
				s.Load(nodeA + "---" + c.pod)
				if _, err := podgc.New(s.Host(), podgc.Options{Offset: c.offset}); err != nil {
					t.Fatal(err)
				}
				c.do(s)
				s.Engine.Advance(time.Hour)
				return s
			}
			s := play()
			if play().Engine.Trace().Hash != s.Engine.Trace().Hash {
				t.Error("want the same trace twice")
			}
			if diff := cmp.Diff(c.want, s.Deeds("kube-controller-manager")); diff != "" {
				t.Errorf("steps (-want +found):\n%s", diff)
			}
			if got := fakekit.String(s.Object(fakekit.KindPod, "default/one"), "status", "phase"); got != c.phase {
				t.Errorf("want phase %q, found %q", c.phase, got)
			}
		})
	}
}
