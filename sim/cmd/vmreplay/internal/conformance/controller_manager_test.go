//go:build conformance

package conformance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator/realtime"
)

// managerControllers are the kube-controller-manager controllers that the simulated cluster has
// too, and that no fake replaces in a real run.
var managerControllers = []string{"cronjob-controller", "daemonset-controller", "deployment-controller", "disruption-controller", "endpoints-controller",
	"endpointslice-controller", "garbage-collector-controller", "job-controller", "namespace-controller", "node-lifecycle-controller",
	"replicaset-controller", "replicationcontroller-controller", "resourcequota-controller", "statefulset-controller",
	"taint-eviction-controller", "ttl-after-finished-controller", "persistentvolume-binder-controller", "ephemeral-volume-controller",
	"persistentvolumeclaim-protection-controller", "persistentvolume-protection-controller", "pod-garbage-collector-controller"}

// TestWorkloads compares the simulated cluster with a real kube-controller-manager. All cases run
// concurrently on one real server and must reach the simulated final state. On a busy machine a
// case may not finish in time, so the cases that differ are run once more without the others.
func TestWorkloads(t *testing.T) {
	all := workloads()
	if !*allScenarios {
		all = slices.DeleteFunc(all, func(w workload) bool { return w.variation })
	}
	ours := map[string]any{}
	for _, w := range all {
		ours[w.name] = finalObjects(sim.Run(t, workloadScenario(t, fullCluster, 0, w), "none", sim.Options{Seed: 1}))[w.name]
	}
	theirs := onRealServer(t, all, noHeartbeats)
	differ := func(w workload) bool { return len(diffValues("", theirs[w.name], ours[w.name])) > 0 }
	if late := slices.DeleteFunc(slices.Clone(all), func(w workload) bool { return !differ(w) }); len(late) > 0 {
		again := onRealServer(t, late, noHeartbeats)
		for _, w := range late {
			t.Logf("%s was run again: %s", w.name, diffValues("", theirs[w.name], ours[w.name])[0])
			theirs[w.name] = again[w.name] // nil if the case leaves no object on the real server
		}
	}
	for _, w := range all {
		ok := t.Run(w.name, func(t *testing.T) {
			for _, d := range diffValues("", theirs[w.name], ours[w.name]) {
				t.Errorf("%s", d)
			}
		})
		finalSummary.count("workloads", ok)
	}
}

// TestLostNodes compares the scenario event loseNode with a real node lifecycle controller, which
// notices by itself that the nodes of the cases send no heartbeats.
func TestLostNodes(t *testing.T) {
	const lose = "\n{once: ID, after: 5s, loseNode: NS}"
	all := []workload{
		{name: "node-lost", id: "w0", events: silentNode},
		{name: "node-lost-and-recovered", id: "w1", events: silentNode + "\n{once: ID, after: 63s, recoverNode: NS}"},
		{name: "node-lost-and-out-of-service", id: "w2", events: silentNode +
			"\n{at: AGAIN, patch: {kind: Node, name: NS, merge: {spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}}}}"},
	}
	// If no node at all is ready, the real controller evicts nothing.
	alive := workload{name: "heartbeats"}
	for at := 5 * time.Second; at < settled; at += 5 * time.Second {
		alive.events += fmt.Sprintf(`{at: %s, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: "True", lastHeartbeatTime: %q}]}}}}`+"\n",
			at, time.Unix(0, 0).Add(at).UTC().Format(time.RFC3339))
	}
	ours := map[string]any{}
	for _, w := range all {
		w.events += lose
		ours[w.name] = finalObjects(sim.Run(t, workloadScenario(t, fullCluster, 0, w), "none", sim.Options{Seed: 1}))[w.name]
	}
	t.Parallel() // only now, because a simulated run shares the global random source with the clients of other tests
	theirs := onRealServer(t, append(all, alive), 20*time.Second)
	for _, w := range all {
		ok := t.Run(w.name, func(t *testing.T) {
			for _, d := range diffValues("", theirs[w.name], ours[w.name]) {
				t.Errorf("%s", d)
			}
		})
		finalSummary.count("workloads", ok)
	}
}

// silentNode creates a node with two pods. One tolerates everything, and one tolerates an
// unreachable node for five seconds.
var silentNode = `{name: ID, at: CREATED, apply: {apiVersion: v1, kind: Node, metadata: {name: NS}, status: {conditions: [{type: Ready, status: "True"}, {type: MemoryPressure, status: "False"}]}}}` +
	onNode("stays", "{operator: Exists}") + onNode("goes", "{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5}")

// noHeartbeats is a node monitor grace period so long that nodes stay ready without sending
// heartbeats.
const noHeartbeats = time.Hour

// onRealServer runs cases with the real controllers, and with fakes for the kubelet, the scheduler
// and the storage drivers. grace is how long a node may go without a heartbeat.
func onRealServer(t *testing.T, all []workload, grace time.Duration) map[string]any {
	t.Helper()
	p, env := newControlPlaneFor(t, workloadKinds(), "StorageObjectInUseProtection")
	startProgram(t, env, "kube-controller-manager", "--controllers="+strings.Join(managerControllers, ","), "--kube-api-qps=1000", "--kube-api-burst=1000",
		"--node-monitor-grace-period="+grace.String(), "--node-eviction-rate=100")
	together := workloadScenario(t, []string{"kubelet", "scheduler", "volumes", "-persistentvolume-binder-controller"}, 200*time.Millisecond, all...)
	r, err := runLive(t.Context(), p, together, "none", together.Until)
	if err != nil {
		t.Fatal(err)
	}
	return finalObjects(r)
}

// workloadKinds returns all built-in kinds except Events and Leases.
func workloadKinds() realtime.Kinds {
	all := realtime.Kinds{}
	for _, r := range apiserver.Builtin() {
		if key := cmp.Or(r.Key, r.Kind); r.Kind != "Event" && r.Kind != "Lease" {
			all[key] = r
		}
	}
	return all
}
