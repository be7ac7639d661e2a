package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// expandObjects replaces placeholders with the objects that the volume scenarios share.
var expandObjects = strings.NewReplacer(
	"CLAIM", "apiVersion: v1, kind: PersistentVolumeClaim, metadata: {namespace: default, name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}",
	"POD", "apiVersion: v1, kind: Pod, metadata: {namespace: default, name: db}, spec: {containers: [{name: c, image: c}], volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]}",
	"CLASS", `apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: own, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}`,
	"GROW", "patch: {kind: PersistentVolumeClaim, name: default/data, merge: {spec: {resources: {requests: {storage: 2Gi}}}}}",
	"DATA", `persistentvolumeclaim("default/data")`,
).Replace

// A scenario that lists only the fake "volumes" also gets the PersistentVolume binder.
func TestVolumesAlone(t *testing.T) {
	r := sim.Run(t, loadIn(t, "[volumes]", expandObjects(`
  settings: {volumes.latency: 5s}
  objects: [{CLASS, provisioner: example.com/disks}, {CLAIM}]
timeline:
  - {at: 10s, name: deleted, delete: {kind: PersistentVolumeClaim, name: default/data}}
expect:
  - {name: bound, eventually: 'DATA.status.phase == "Bound" && DATA.spec.storageClassName == "own" && persistentvolumes().size() == 1', within: 6s}
  - {name: goes-with-its-claim, eventually: 'persistentvolumes().size() == 0', within: 6s, of: deleted}
`)), "none", sim.Options{})
	if r.Red() {
		t.Error(r.Checks)
	}
	if at := firstInPhase(r, "Bound"); at < 5*time.Second {
		t.Errorf("a claim is bound at %v, before volumes.latency elapsed", at)
	}
}

// A deleted claim remains while a pod uses it. With reclaimPolicy Retain, its volume remains
// afterwards.
func TestVolumeInUse(t *testing.T) {
	passTwice(t, expandObjects(`
  objects: [{CLASS, provisioner: disks.example, reclaimPolicy: Retain}, {CLAIM}, {POD}]
timeline:
  - {at: 10s, delete: {kind: PersistentVolumeClaim, name: default/data}}
  - {at: 30s, name: free, delete: {kind: Pod, name: default/db}}
expect:
  - {name: held-from-its-creation, always: 'persistentvolumes().all(v, has(v.metadata.finalizers))'}
  - {name: stays, never: 'DATA == null && pods().size() > 0'}
  - {name: retained, eventually: 'DATA == null && persistentvolumes().exists(v, v.status.phase == "Released" && v.spec.csi.driver == "disks.example")', within: 5s, of: free}
  - {name: for-good, never: 'persistentvolumes().exists(v, has(v.metadata.deletionTimestamp))'}
`))
}

func TestVolumeGrows(t *testing.T) {
	passTwice(t, expandObjects(`
  objects: [{CLAIM}]
timeline:
  - {at: 10s, name: asked, GROW}
  - {at: 30s, name: mounted, apply: {POD}}
expect:
  - {name: resizing, eventually: 'DATA.status.conditions.exists(c, c.type == "Resizing")', within: 3s, of: asked}
  - {name: volume-first, eventually: 'persistentvolumes()[0].spec.capacity.storage == "2Gi" && DATA.status.conditions.exists(c, c.type == "FileSystemResizePending")', within: 5s, of: asked}
  - {name: needs-a-pod, never: 'DATA.status.capacity.storage == "2Gi" && pods().size() == 0'}
  - {name: grown, eventually: 'DATA.status.capacity.storage == "2Gi" && DATA.status.conditions.all(c, c.type == "Unused")', within: 5s, of: mounted}
  - {name: comes-to-rest, settles: 10s}
`))
	r := sim.Run(t, load(t, expandObjects("\n  objects: [{CLASS, provisioner: disks.example}, {CLAIM}]\ntimeline: [{at: 10s, GROW}]\n")), "none", sim.Options{})
	if !strings.Contains(fmt.Sprint(r.Checks), "must support resize") {
		t.Errorf("want expansion rejected if the class does not allow it, got %v", r.Checks)
	}
}

// A volume is provisioned in the zone of its first pod, and later pods must be scheduled there.
func TestVolumeWaitsForItsPod(t *testing.T) {
	passTwice(t, expandObjects(`
  objects: [{CLASS, provisioner: disks.example, volumeBindingMode: WaitForFirstConsumer}, {CLAIM}]
timeline:
  - {at: 1s, cordon: node-a}
  - {at: 20s, name: first, apply: {POD}}
  - {at: 30s, delete: {kind: Pod, name: default/db}}
  - {at: 31s, cordon: node-b}
  - {at: 40s, name: second, apply: {POD}}
  - {at: 50s, name: back, uncordon: node-b}
expect:
  - {name: made-for-a-node, always: 'persistentvolumes().all(v, has(v.spec.nodeAffinity))'}
  - {name: runs, eventually: 'pod("default/db").status.phase == "Running" && DATA.status.phase == "Bound"', within: 6s, of: first}
  - {name: tied, eventually: 'pod("default/db").status.conditions[0].message.contains("node affinity")', within: 1s, of: second}
  - {name: runs-again, eventually: 'pod("default/db").spec.nodeName == "node-b"', within: 5s, of: back}
`))
}

// A claim gets the same one of several equal volumes in every run, whether the binder or the
// scheduler chooses.
func TestStaticVolumeChoiceIsDeterministic(t *testing.T) {
	for _, mode := range []string{"Immediate", "WaitForFirstConsumer"} {
		text := "\n  objects:\n    - {CLASS, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: " + mode + "}\n"
		for i := range 5 {
			text += fmt.Sprintf(`    - {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk-%d}, spec: {storageClassName: own, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
        local: {path: /disk}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-c]}]}]}}}}
`, i)
		}
		for range 5 {
			passTwice(t, expandObjects(text+`timeline: [{at: 1s, apply: {CLAIM}}, {at: 1s, apply: {POD}}]
expect: [{name: beside-it, eventually: 'pod("default/db").spec.nodeName == "node-c" && DATA.spec.volumeName.startsWith("disk-")', within: 5s}]
`))
		}
	}
}

// The binder's goroutines would race for claims that wait for their driver while the binder resyncs
// and restarts.
func TestBinderIsDeterministic(t *testing.T) {
	text := "\n  settings: {volumes.latency: 20s}\n  objects:\n"
	for i := range 6 {
		text += strings.Replace(expandObjects("    - {CLAIM}\n"), "name: data", fmt.Sprint("name: data-", i), 1)
	}
	for range 10 {
		passTwice(t, text+`timeline:
  - {at: 19s, crash: persistentvolume-binder-controller}
  - {at: 25s, restart: persistentvolume-binder-controller}
expect: [{name: bound, eventually: 'persistentvolumeclaims().all(c, c.status.phase == "Bound")', within: 30s}]
`)
	}
}

// TestClaimsAreEdited edits a claim while it is being provisioned or expanded.
func TestClaimsAreEdited(t *testing.T) {
	const claim = "patch: {kind: PersistentVolumeClaim, name: default/data, merge: "
	for _, c := range []struct{ class, timeline, end string }{
		{"volumeBindingMode: WaitForFirstConsumer", "{at: 1s, " + claim + "{metadata: {annotations: {volume.kubernetes.io/selected-node: null}}}}}", `pod("default/db").status.phase == "Running"`},
		{"allowVolumeExpansion: true", "{at: 10s, apply: {" + strings.Replace(expandObjects("CLAIM"), "1Gi", "2Gi", 1) + "}}", `DATA.status.capacity.storage == "2Gi"`},
		{"allowVolumeExpansion: true", "{at: 10s, " + claim + "{spec: {resources: {requests: {storage: 5Gi}}}}}}, {at: 15s, GROW}", `DATA.status.capacity.storage == "5Gi"`},
		{"allowedTopologies: [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values: [zone-b]}]}]", "{at: 1s, cordon: node-c}", `pod("default/db").spec.nodeName == "node-b"`},
	} {
		passTwice(t, expandObjects(fmt.Sprintf("\n  objects: [{CLASS, provisioner: example.com/my_disks, %s}, {CLAIM}, {POD}]\ntimeline: [%s]\nexpect: [{name: ends, eventually: '%s', within: 30s}]\n",
			c.class, c.timeline, c.end)))
	}
}

func TestEphemeralClaimWithOtherOwner(t *testing.T) {
	passTwice(t, strings.Replace(expandObjects(`
  objects:
    - {CLAIM}
    - {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: db}, spec: {containers: [{name: c, image: c}],
       volumes: [{name: tmp, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}}
expect: [{name: waits, eventually: 'pod("default/db").status.conditions[0].message.contains("was not created for pod")', lasting: true, within: 1s}]
`), "name: data", "name: db-tmp", 1))
}

func TestEphemeralVolume(t *testing.T) {
	passTwice(t, `
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: db}, spec: {containers: [{name: c, image: c}],
       volumes: [{name: tmp, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}]}}
timeline: [{at: 20s, name: deleted, delete: {kind: Pod, name: default/db}}]
expect:
  - {name: runs, eventually: 'pod("default/db").status.phase == "Running" && persistentvolumes().size() == 1', within: 10s}
  - {name: all-gone, eventually: 'persistentvolumeclaims().size() + persistentvolumes().size() == 0', within: 10s, of: deleted}
`)
}

// A latency profile sets all latencies except those that the scenario sets explicitly.
func TestLatencies(t *testing.T) {
	// Each expected time until the pod runs is the sum of two watch events, one scheduling attempt,
	// two requests and the container start.
	for settings, want := range map[string]string{
		"latencies: fast": "904ms", "latencies: usual": "2.011s", "latencies: loaded": "5.18s", "latencies: loaded, kubelet.startLatency: 0s": "880ms",
	} {
		r := passTwice(t, "\n  settings: {"+settings+`}
timeline: [{at: 5s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}}]
`)
		if got := firstInPhase(r, "Running") - 5*time.Second; got.String() != want {
			t.Errorf("%s: want the pod to run after %s, got %v", settings, want, got)
		}
	}
}

// firstInPhase returns the time at which any object first had the phase, or 0 if none did.
func firstInPhase(r *sim.Result, phase string) time.Duration {
	for _, s := range r.Trace.Steps {
		for _, c := range s.Changes {
			if c.After != nil && fakekit.String(c.After.Content(), "status", "phase") == phase {
				return s.At
			}
		}
	}
	return 0
}

// The second pod of a ReadWriteOncePod claim waits until the first is gone.
func TestVolumeForOnePod(t *testing.T) {
	passTwice(t, strings.NewReplacer("ReadWriteOnce", "ReadWriteOncePod", "NEXT", strings.Replace(expandObjects("POD"), "name: db", "name: next", 1)).Replace(expandObjects(`
  objects: [{CLAIM}, {POD}, {NEXT}]
timeline:
  - {at: 10s, apply: {apiVersion: v1, kind: Node, metadata: {name: node-d}}}
  - {at: 30s, name: free, delete: {kind: Pod, name: default/db}}
expect:
  - {name: one, never: 'pods().filter(p, has(p.spec.nodeName) && p.status.phase != "Succeeded").size() > 1'}
  - {name: says-why, sometimes: 'pod("default/next").status.conditions.exists(c, c.message.contains("ReadWriteOncePod"))'}
  - {name: follows, eventually: 'pod("default/next").status.phase == "Running"', within: 5s, of: free}
`)))
}
