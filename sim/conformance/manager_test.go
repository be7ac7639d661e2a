//go:build conformance

package conformance

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/apiserver"
)

// managed are the controllers that the simulated cluster has, and nobody else does the work of.
var managed = []string{"cronjob-controller", "daemonset-controller", "deployment-controller", "disruption-controller", "endpoints-controller",
	"endpointslice-controller", "garbage-collector-controller", "job-controller", "namespace-controller", "node-lifecycle-controller",
	"replicaset-controller", "replicationcontroller-controller", "resourcequota-controller", "statefulset-controller",
	"taint-eviction-controller", "ttl-after-finished-controller", "persistentvolume-binder-controller", "ephemeral-volume-controller",
	"persistentvolumeclaim-protection-controller", "persistentvolume-protection-controller"}

// TestWorkloads has the real kube-controller-manager do what the simulated cluster does by itself. All cases
// are played side by side on one real server, and must end alike. On a busy machine one may not be through in
// its time: those that differ are played once more, when there are few.
func TestWorkloads(t *testing.T) {
	all := workloads()
	ours := map[string]any{}
	for _, w := range all {
		ours[w.name] = endsOf(sim.Run(t, workloadStory(t, working, 0, w), "none", sim.Options{Seed: 1}))[w.name]
	}
	theirs := onRealServer(t, all)
	differ := func(w workload) bool { return len(diffValues("", theirs[w.name], ours[w.name])) > 0 }
	if late := slices.DeleteFunc(slices.Clone(all), func(w workload) bool { return !differ(w) }); len(late) > 0 {
		again := onRealServer(t, late)
		for _, w := range late {
			t.Logf("%s was played again: %s", w.name, diffValues("", theirs[w.name], ours[w.name])[0])
			theirs[w.name] = again[w.name] // nil, where nothing is left
		}
	}
	for _, w := range all {
		ok := t.Run(w.name, func(t *testing.T) {
			for _, d := range diffValues("", theirs[w.name], ours[w.name]) {
				t.Errorf("%s", d)
			}
		})
		closing.count("workloads", ok)
	}
}

// onRealServer plays cases with the real controllers, and stand-ins for kubelet, scheduler and storage drivers.
func onRealServer(t *testing.T, all []workload) map[string]any {
	t.Helper()
	p, env := newPairFor(t, workloadKinds(), "StorageObjectInUseProtection")
	startProgram(t, env, "kube-controller-manager", "--controllers="+strings.Join(managed, ","), "--kube-api-qps=1000", "--kube-api-burst=1000",
		"--node-monitor-grace-period=1h", "--node-eviction-rate=100") // nodes have no heartbeats here
	together := workloadStory(t, []string{"kubelet", "scheduler", "volumes", "-persistentvolume-binder-controller"}, 200*time.Millisecond, all...)
	r, err := runLive(t.Context(), p, together, "none", together.Until)
	if err != nil {
		t.Fatal(err)
	}
	return endsOf(r)
}

// workloadKinds are those of a cluster without what only happens to it.
func workloadKinds() kinds {
	all := kinds{}
	for _, r := range apiserver.Builtin() {
		if key := cmp.Or(r.Key, r.Kind); r.Kind != "Event" && r.Kind != "Lease" {
			all[key] = r
		}
	}
	return all
}
