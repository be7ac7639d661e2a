package workloads

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// OwnObjects returns the operator's Pod and its owners. They are set up so that the workload
// controllers create no second pod: a Deployment already has its one replica, and a StatefulSet,
// whose pod would have another name, is scaled to zero.
func (w *Workload) OwnObjects() []objects.RepositoryObject {
	own, pod := objects.RepositoryObject{Unstructured: *w.Object.DeepCopy()}, objects.RepositoryObject{}
	own.SetNamespace(w.Namespace())
	own.SetUID("operator")
	template, _, _ := unstructured.NestedMap(own.Object, "spec", "template")
	pod.SetUnstructuredContent(map[string]any{"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{}})
	if meta, ok := template["metadata"].(map[string]any); ok {
		pod.Object["metadata"] = meta
	}
	pod.SetName(podName)
	pod.SetNamespace(w.Namespace())
	spec, _ := template["spec"].(map[string]any)
	spec = maps.Clone(spec)
	spec["nodeName"] = NodeName
	pod.Object["spec"] = spec
	pod.Object["status"] = map[string]any{
		"phase": "Running", "podIP": "127.0.0.1", "podIPs": []any{map[string]any{"ip": "127.0.0.1"}},
		"conditions": []any{map[string]any{"type": "Ready", "status": "True"}},
	}
	if own.GetKind() != "Deployment" {
		_ = unstructured.SetNestedField(own.Object, int64(0), "spec", "replicas") // cannot fail, here or below: spec is a map
		return []objects.RepositoryObject{own, pod}
	}
	_ = unstructured.SetNestedField(own.Object, int64(1), "spec", "replicas")
	set := objects.RepositoryObject{Unstructured: *own.DeepCopy()}
	set.SetKind("ReplicaSet")
	set.SetName(own.GetName() + "-1")
	set.SetUID("operator-1")
	set.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(&own, own.GroupVersionKind())})
	maps.DeleteFunc(set.Object["spec"].(map[string]any), func(field string, _ any) bool {
		return !slices.Contains([]string{"replicas", "selector", "template"}, field)
	})
	pod.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(&set, set.GroupVersionKind())})
	return []objects.RepositoryObject{own, set, pod}
}
