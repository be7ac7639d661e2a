package oracle

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
)

// stored returns an object as the API server stores it, with the status that it has in content.
func stored(t *testing.T, name string, content map[string]any) *state.Object {
	t.Helper()
	resources := builtin.Resources()
	r := resources[slices.IndexFunc(resources, func(r kind.Resource) bool { return r.Kind == name })]
	metadata := map[string]any{"name": "a", "uid": "1"}
	if r.Namespaced {
		metadata["namespace"] = "default"
	}
	result, err := r.Rules.Create(jsonobj.MergePatch(content, map[string]any{"apiVersion": r.GVK().GroupVersion().String(), "kind": name, "metadata": metadata}), nil)
	if err != nil {
		t.Fatal(name, err)
	}
	content = jsonobj.MergePatch(result.Content, map[string]any{"metadata": metadata, "status": content["status"]})
	return &state.Object{Ref: engine.Ref{Kind: name, Name: "a"}, Revisions: []*state.ObjectVersion{{Content: content}}}
}

func TestImmutableFields(t *testing.T) {
	const (
		pod      = "containers: [{name: c, image: 'a:1'}]"
		workload = "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b, c: d}}, spec: {" + pod + "}}}"
		selector = "spec: {selector: {matchLabels: {c: d}}}"
		job      = "spec: {completions: 1, template: {spec: {restartPolicy: Never, " + pod + "}}}"
		placed   = "spec: {template: {spec: {nodeSelector: {a: b}}}}"
		claim    = "spec: {storageClassName: elastic, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}, status: {phase: Bound, capacity: {storage: 2Gi}}"
		grown    = "spec: {resources: {requests: {storage: 3Gi}}}"
		volume   = "spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /a}}"
		binding  = "roleRef: {kind: ClusterRole, name: a}"
	)
	j := &judge{Hearing: &Hearing{Builtin: builtin.Resources}}
	classes := state.StateAt(statetest.Trace(t, "user StorageClass elastic allowVolumeExpansion: true | user StorageClass rigid"), nil, 0)
	for _, test := range []struct {
		kind, found, edit string
		immutable         bool
	}{
		{"Deployment", workload, selector, true},
		{"ReplicaSet", workload, selector, true},
		{"DaemonSet", workload, selector, true},
		{"StatefulSet", workload, selector, true},
		{"StatefulSet", workload, "spec: {serviceName: b, podManagementPolicy: Parallel}", true},
		{"StatefulSet", workload, "spec: {volumeClaimTemplates: [{metadata: {name: d}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}", true},
		{"StatefulSet", workload, "spec: {revisionHistoryLimit: 2, replicas: 2}", false},
		{"Job", job, placed, true},
		{"Job", strings.Replace(job, "completions: 1", "suspend: true", 1), placed, false},
		{"Job", job, "spec: {completions: 2, completionMode: Indexed, managedBy: example.com/a}", true},
		{"Job", job, "spec: {backoffLimit: 1}", false},
		{"Pod", "spec: {" + pod + "}", "spec: {containers: [{name: c, image: 'a:2'}]}", false},
		{"Pod", "spec: {" + pod + "}", "spec: {nodeSelector: {a: b}, containers: [{name: c, image: 'a:1', env: [{name: a}]}, {name: d, image: 'a:1'}]}", true},
		{"PersistentVolumeClaim", claim, grown, false},
		{"PersistentVolumeClaim", strings.Replace(claim, "elastic", "rigid", 1), grown, true},
		{"PersistentVolumeClaim", strings.Replace(claim, "Bound", "Pending", 1), grown, true},
		{"PersistentVolumeClaim", claim, "spec: {resources: {requests: {storage: 1Gi}}}", true},
		{"PersistentVolumeClaim", claim, "spec: {storageClassName: rigid, accessModes: [ReadWriteMany]}", true},
		{"PersistentVolume", volume, "spec: {hostPath: {path: /b}}", true},
		{"PersistentVolume", volume, "spec: {capacity: {storage: 2Gi}, persistentVolumeReclaimPolicy: Recycle}", false},
		{"Service", "spec: {type: LoadBalancer, loadBalancerClass: a, ports: [{port: 80}]}", "spec: {loadBalancerClass: b}", true},
		{"Secret", "type: a", "type: b", true},
		{"Secret", "immutable: true, data: {a: YQ==}", "data: {a: Yg==}", true},
		{"ConfigMap", "immutable: true, data: {a: b}", "immutable: false, data: {a: null}", true},
		{"ConfigMap", "immutable: true", "metadata: {labels: {a.b/c: d}}", false},
		{"RoleBinding", binding, "roleRef: {name: b}", true},
		{"ClusterRoleBinding", binding, "roleRef: {name: b}", true},
		{"StorageClass", "provisioner: a", "provisioner: b, parameters: {a: b}, reclaimPolicy: Retain, volumeBindingMode: WaitForFirstConsumer", true},
		{"CSIDriver", "spec: {attachRequired: true}", "spec: {attachRequired: false, volumeLifecycleModes: [Ephemeral]}", true},
		{"CSIDriver", "spec: {attachRequired: true}", "spec: {podInfoOnMount: true}", false},
		{"CSIStorageCapacity", "storageClassName: a", "storageClassName: b, nodeTopology: {matchLabels: {a: b}}", true},
		{"VolumeAttachment", "spec: {attacher: a, nodeName: a, source: {persistentVolumeName: a}}", "spec: {nodeName: b}", true},
		{"VolumeAttributesClass", "driverName: a, parameters: {a: b}", "driverName: b, parameters: {a: c}", true},
		{"PriorityClass", "value: 1", "value: 2, preemptionPolicy: Never", true},
		{"IngressClass", "spec: {controller: example.com/a}", "spec: {controller: example.com/b}", true},
		{"RuntimeClass", "handler: a", "handler: b", true},
		{"EndpointSlice", "addressType: IPv4", "addressType: IPv6", true},
		{"ResourceQuota", "spec: {scopes: [Terminating]}", "spec: {scopes: [NotTerminating]}", true},
	} {
		content := statetest.Decode(t, test.found)
		found, expected := stored(t, test.kind, content), stored(t, test.kind, jsonobj.MergePatch(content, statetest.Decode(t, test.edit)))
		differences := 0
		for _, o := range []*state.Object{found, expected} {
			for field := range o.Last().Fields().Leaves {
				d := state.NewDiff(expected, found, field)
				if state.Equal(d.Expected, d.Found) {
					continue
				}
				if differences++; j.isImmutable(d, classes) != test.immutable {
					t.Errorf("%s with %s: want %s immutable: %v", test.kind, test.edit, field, test.immutable)
				}
			}
		}
		if differences == 0 {
			t.Errorf("%s with %s: no field differs", test.kind, test.edit)
		}
	}
}
