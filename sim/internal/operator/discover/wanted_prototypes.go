package discover

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/internal/simulator/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// firstSuppliedNode numbers the addresses of supplied nodes, beyond those of any other node.
const firstSuppliedNode = 200

// prototypes makes the objects that an operator looks for and that no sample brings along. For example, if the
// operator waits for a ConfigMap named config, the repository's ConfigMap of that name is the prototype.
type prototypes struct {
	crds      []RepositoryObject
	manifests []RepositoryObject // the objects in the repository's files
	repo      *repository
}

// prototype returns a new object of a kind. It prefers the repository's object of that name, then the repository's
// sample of a custom kind, then the smallest valid object. n tells several nodes apart.
func (p prototypes) prototype(kind ServedKind, name string, n int) (object RepositoryObject, ok bool) {
	d, custom := findCRD(p.crds, kind.GroupKind)
	found := p.namesakes(kind, name)
	if custom {
		for i := range found {
			found[i] = toStorageVersion(d, found[i])
		}
		found = slices.DeleteFunc(found, func(f RepositoryObject) bool { return validateCustom(d, f) != nil })
		found = append(found, p.repo.candidates(d, nil)...)
	}
	switch {
	case kind.Kind == "Node" && !custom:
		object.Object = kubenode.New(name, kubenode.Address(firstSuppliedNode+n), kubenode.DefaultCapacity, nil)
		return object, true
	case len(found) > 0:
		return asCreated(RepositoryObject{Unstructured: found[0].Unstructured, From: found[0].From}, p.crds)
	case custom:
		return smallestCustom(d)
	}
	return smallestBuiltin(kind, name)
}

// referredTo returns the objects beside an object of the repository that it refers to.
func (p prototypes) referredTo(object RepositoryObject) []RepositoryObject {
	if object.From == "" {
		return nil
	}
	return slices.DeleteFunc(p.repo.relatedObjects(object, p.crds), func(other RepositoryObject) bool { return !object.RefersTo(other) })
}

// namesakes returns the repository's valid objects of a kind with the given name. After them come the objects that
// get the name when kustomize adds a prefix: config is a namesake of shop-config.
func (p prototypes) namesakes(kind ServedKind, name string) []RepositoryObject {
	var exact, prefixed []RepositoryObject
	for _, m := range p.manifests {
		if groupKind(m) != kind.GroupKind || m.GetName() != name && !strings.HasSuffix(name, "-"+m.GetName()) {
			continue
		}
		switch m = encodeSecretData(m); {
		case validateBuiltin(m) != nil || !isServed(p.crds, m):
		case m.GetName() == name:
			exact = append(exact, m)
		default:
			prefixed = append(prefixed, m)
		}
	}
	return append(exact, prefixed...)
}

// smallestCustom synthesizes an object from a CRD, also if its schema describes nothing.
func smallestCustom(d RepositoryObject) (o RepositoryObject, ok bool) {
	if o, ok = synthesize(d); ok {
		return o, true
	}
	r, err := crd.Define(d.Object)
	if err != nil {
		return o, false
	}
	o = RepositoryObject{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{}}}}
	o.SetGroupVersionKind(r.GVK())
	return o, true
}

// smallestBuiltin returns an object of a built-in kind with little more than the fields that it requires.
// The object is invalid for a kind whose required fields are not known here.
func smallestBuiltin(kind ServedKind, name string) (o RepositoryObject, ok bool) {
	if kind.Group == "" && (kind.Kind == "Secret" || kind.Kind == "ConfigMap") {
		return placeholderObject(kind.Kind, name, "", nil), true
	}
	served := apiserver.Builtin()
	i := slices.IndexFunc(served, func(r apiserver.Resource) bool { return r.GVK().GroupKind() == kind.GroupKind })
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
