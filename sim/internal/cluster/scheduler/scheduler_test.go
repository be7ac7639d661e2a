package scheduler_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/latency"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/scheduler"
)

func nodeYAML(name, rest string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: Node\nmetadata: {name: %s, labels: {kubernetes.io/hostname: %s}}\n%s", name, name, rest)
}

func podYAML(name, meta, spec string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: %s, namespace: default, uid: %s%s}\nspec: {containers: [{name: c, image: i, resources: {requests: {cpu: '1'}}}]%s}", name, name, meta, spec)
}

const small = "status: {allocatable: {cpu: '1'}}"

func start(t *testing.T) *clustertest.Stage {
	t.Helper()
	s := clustertest.New(t, nil)
	if _, err := scheduler.New(s.Host(), scheduler.Options{Latency: latency.Scheduling}); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestScheduler(t *testing.T) {
	for _, c := range []struct {
		name  string
		play  func(s *clustertest.Stage)
		until time.Duration
		want  []string // expected steps that concern pods, without watch event deliveries
	}{
		{"binds after 5 ms", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", ""))
			s.Load(podYAML("one", "", ""))
		}, time.Second, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: create Pod default/one binding #1"}},
		{"an assumed pod uses resources before its binding is observed", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", small))
			s.Load(nodeYAML("node-b", small))
			s.Load(podYAML("one", "", ""))
			s.Load(podYAML("two", "", ""))
		}, time.Second, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: create Pod default/one binding #1",
			"13ms kube-scheduler: work Pod default/two #1",
			"14ms kube-scheduler: create Pod default/two binding #1"}},
		{"skips a pod that is being deleted", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", ""))
			s.Load(podYAML("one", `, finalizers: [x/y], deletionTimestamp: "2030-01-01T00:00:00Z"`, ""))
		}, time.Minute, nil},
		{"leaves pods to other schedulers, and gated ones", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", ""))
			s.Load(podYAML("one", "", ", schedulerName: other"))
			s.Load(podYAML("two", "", ", schedulingGates: [{name: wait}]"))
		}, time.Minute, nil},
		{"skips a pod that is deleted before its turn", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", ""))
			s.At(time.Second, "create", func() { s.Load(podYAML("one", `, finalizers: [x/y]`, "")) })
			s.At(time.Second+3*time.Millisecond, "delete", func() { s.Delete("Pod", "default/one") })
		}, time.Minute, []string{"1.007s kube-scheduler: work Pod default/one #1"}},
		// The back-off starts at 1 s, doubles up to 10 s, and is checked every second.
		{"each helpful event is an attempt, with growing back-off", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", "spec: {unschedulable: true}"))
			s.Load(podYAML("one", "", ", nodeSelector: {disk: ssd}"))
			for i := range 60 {
				s.At(time.Duration(i+1)*500*time.Millisecond, "toggle", func() {
					s.Patch("Node", "node-a", "", fmt.Sprintf("spec: {unschedulable: %v}", i%2 == 1))
				})
			}
		}, 40 * time.Second, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1",
			"2s kube-scheduler: timer Pod default/one back-off 1s #1",
			"2.005s kube-scheduler: work Pod default/one #2",
			"5s kube-scheduler: timer Pod default/one back-off 2s #1",
			"5.005s kube-scheduler: work Pod default/one #3",
			"10s kube-scheduler: timer Pod default/one back-off 4s #1",
			"10.005s kube-scheduler: work Pod default/one #4",
			"19s kube-scheduler: timer Pod default/one back-off 8s #1",
			"19.005s kube-scheduler: work Pod default/one #5",
			"30s kube-scheduler: timer Pod default/one back-off 10s #1",
			"30.005s kube-scheduler: work Pod default/one #6"}},
		// The pod is retried 5 minutes after the last attempt, which is checked every 30 s.
		{"without events, after five minutes", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", "spec: {unschedulable: true}"))
			s.Load(podYAML("one", "", ""))
		}, 12 * time.Minute, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1",
			"5m30s kube-scheduler: timer Pod unschedulable for 5m0s #1",
			"5m30.005s kube-scheduler: work Pod default/one #2",
			"11m0s kube-scheduler: timer Pod unschedulable for 5m0s #2",
			"11m0.005s kube-scheduler: work Pod default/one #3"}},
		{"a finished pod frees resources", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", small))
			s.Load(podYAML("big", "", ", nodeName: node-a"))
			s.Load(podYAML("one", "", ""))
			s.At(20*time.Second, "end", func() { s.Patch("Pod", "default/big", fakekit.Status, "status: {phase: Succeeded}") })
		}, time.Minute, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1",
			"20.007s kube-scheduler: work Pod default/one #2",
			"20.008s kube-scheduler: create Pod default/one binding #1"}},
		{"a toleration that is added", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", "spec: {taints: [{key: gpu, effect: NoSchedule}]}"))
			s.Load(podYAML("one", "", ""))
			s.At(20*time.Second, "tolerate", func() { s.Patch("Pod", "default/one", "", "spec: {tolerations: [{key: gpu, operator: Exists}]}") })
		}, time.Minute, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1",
			"20.007s kube-scheduler: work Pod default/one #2",
			"20.008s kube-scheduler: create Pod default/one binding #1"}},
		{"an unhelpful event", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", ""))
			s.Load(podYAML("one", "", ", nodeSelector: {disk: ssd}"))
			s.At(20*time.Second, "label", func() { s.Patch("Node", "node-a", "", "metadata: {labels: {disk: hdd}}") })
		}, time.Minute, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1"}},
		{"a deleted pod is forgotten", func(s *clustertest.Stage) {
			s.Load(nodeYAML("node-a", "spec: {unschedulable: true}"))
			s.Load(podYAML("one", "", ""))
			s.At(time.Second, "delete", func() { s.Delete("Pod", "default/one") })
		}, 12 * time.Minute, []string{
			"7ms kube-scheduler: work Pod default/one #1",
			"8ms kube-scheduler: patch Pod default/one status #1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := func() *clustertest.Stage {
				s := start(t)
				c.play(s)
				s.Engine.Advance(c.until)
				return s
			}
			s := run()
			if again := run(); again.Engine.Trace().Hash != s.Engine.Trace().Hash {
				t.Error("want the same trace twice")
			}
			if diff := cmp.Diff(c.want, s.Deeds("kube-scheduler", " Pod ")); diff != "" {
				t.Errorf("steps (-want +found):\n%s", diff)
			}
		})
	}
}
