package cluster_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/clustertest"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

func TestWorkloads(t *testing.T) {
	s := clustertest.New(t, nil)
	if _, err := cluster.New(s.Host(), cluster.Fakes(), []string{"workloads"}, map[string]string{"workloads.latency": "5s"}); err != nil {
		t.Fatal(err)
	}
	const pods = "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}"
	s.Load("{apiVersion: apps/v1, kind: Deployment, metadata: {name: a, namespace: d}, spec: {replicas: 3, " + pods + "}}")
	s.Load("{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a, namespace: d}, spec: {serviceName: a, " + pods + "}}")
	s.Load("{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: a, namespace: d}, spec: {" + pods + "}}")
	s.Load("{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: d}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}")
	s.Engine.Advance(4 * time.Second)
	if got, _ := fakekit.Int(s.Object("Job", "d/a"), "status", "succeeded"); got != 0 {
		t.Error("the Job completed before workloads.latency elapsed")
	}
	s.Engine.Advance(10 * time.Second)
	for kind, want := range map[string]struct {
		field string
		value int64
	}{"Deployment": {"readyReplicas", 3}, "StatefulSet": {"readyReplicas", 1}, "DaemonSet": {"numberReady", 1}, "Job": {"succeeded", 1}} {
		if got, _ := fakekit.Int(s.Object(kind, "d/a"), "status", want.field); got != want.value {
			t.Errorf("%s: want %s %d, got %d after\n%s", kind, want.field, want.value, got, strings.Join(s.Deeds(), "\n"))
		}
	}
}
