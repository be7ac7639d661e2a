package synthesis

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// SmallestCustom synthesizes an object from a CRD, also if its schema describes nothing.
func SmallestCustom(d objects.RepositoryObject) (o objects.RepositoryObject, ok bool) {
	if o, ok = SmallestValid(d); ok {
		return o, true
	}
	r, err := crd.Define(d.Object)
	if err != nil {
		return o, false
	}
	o = objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{}}}}
	o.SetGroupVersionKind(r.GVK())
	return o, true
}

// SmallestBuiltin returns an object of a built-in kind with little more than the fields that it requires.
// The object is invalid for a kind whose required fields are not known here.
func SmallestBuiltin(kind apischema.GroupKind, name string) (o objects.RepositoryObject, ok bool) {
	if kind.Group == "" && (kind.Kind == "Secret" || kind.Kind == "ConfigMap") {
		return objects.Placeholder(kind.Kind, name, "", nil), true
	}
	served := apiserver.Builtin()
	i := slices.IndexFunc(served, func(r apiserver.Resource) bool { return r.GVK().GroupKind() == kind })
	if i < 0 {
		return o, false
	}
	own := map[string]any{"app": "example"}
	pod := map[string]any{"containers": []any{map[string]any{"name": "example", "image": "example"}}}
	job := map[string]any{"template": map[string]any{"spec": jsonobj.WithKey(pod, "restartPolicy", "Never")}}
	o.Object = map[string]any{}
	switch kind.Kind {
	case "Pod":
		o.Object["spec"] = pod
	case "Deployment", "StatefulSet", "DaemonSet":
		o.Object["spec"] = map[string]any{"selector": map[string]any{"matchLabels": own}, "template": map[string]any{"metadata": map[string]any{"labels": own}, "spec": pod}}
	case "Job":
		o.Object["spec"] = job
	case "CronJob":
		o.Object["spec"] = map[string]any{"schedule": "0 0 1 6 *", "jobTemplate": map[string]any{"spec": job}}
	case "PodDisruptionBudget":
		o.Object["spec"] = map[string]any{"selector": map[string]any{"matchLabels": own}, "maxUnavailable": int64(1)}
	case "HorizontalPodAutoscaler":
		o.Object["spec"] = map[string]any{"scaleTargetRef": map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "name": name}, "maxReplicas": int64(2)}
	case "Ingress":
		o.Object["spec"] = map[string]any{"rules": []any{map[string]any{"host": "example.com"}}}
	case "PersistentVolume":
		o.Object["spec"] = map[string]any{"accessModes": []any{"ReadWriteOnce"}, "capacity": map[string]any{"storage": "1Gi"}, "hostPath": map[string]any{"path": "/dev/null/" + name}}
	case "Service":
		o.Object["spec"] = map[string]any{"ports": []any{map[string]any{"name": "http", "port": int64(80)}}}
	case "PersistentVolumeClaim":
		o.Object["spec"] = map[string]any{"accessModes": []any{"ReadWriteOnce"}, "resources": map[string]any{"requests": map[string]any{"storage": "1Gi"}}}
	case "IngressClass":
		o.Object["spec"] = map[string]any{"controller": "example.com/ingress"}
	}
	o.SetGroupVersionKind(served[i].GVK())
	return o, true
}
