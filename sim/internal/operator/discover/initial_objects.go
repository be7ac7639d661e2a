package discover

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubenode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// prerequisites derives the objects that the samples and the installation name but do not bring along. For
// example, a sample with storageClassName: fast in the namespace shop needs that class and that namespace.
type prerequisites struct {
	samples   []Sample
	installed []objects.RepositoryObject
}

// InitialObjects returns the objects that the cluster has before the operator starts: those of the
// installation, the namespaces and classes that it and the samples need, and the operator's node.
// It does not include the CRDs.
func (o *Operator) InitialObjects() (all []objects.RepositoryObject) {
	needed := prerequisites{samples: o.Samples, installed: o.Installed}
	for _, object := range slices.Concat(needed.namespaces(o.Pod.Namespace), needed.storageClasses(o.classes), needed.podClasses(), o.Installed) {
		if !objects.IsServed(o.CRDs, object) {
			continue // a kind of another project, such as cert-manager's Certificate
		}
		object.Unstructured = *object.DeepCopy()
		objects.MoveStringData(&object)
		switch {
		case objects.IsClusterScoped(o.CRDs, object):
			object.SetNamespace("") // some manifests give a cluster-scoped object a namespace, which the API server ignores
		case object.GetNamespace() == "":
			object.SetNamespace(o.Pod.Namespace)
		}
		all = append(all, object)
	}
	node := kubenode.New(workloads.NodeName, kubenode.Address(1), kubenode.Capacity{CPU: "16", Memory: "64Gi", Pods: "110"}, nil)
	if own := (objects.RepositoryObject{Unstructured: unstructured.Unstructured{Object: node}}); !objects.Contains(all, &own) {
		all = append(all, own)
	}
	return all
}

// namespaces returns the Namespaces that the pod, the samples and the installation use. It omits
// those that the installation has, or that the operator creates for a sample.
func (p prerequisites) namespaces(podNamespace string) (all []objects.RepositoryObject) {
	names := []string{"default", cmp.Or(podNamespace, "default")}
	for _, s := range p.samples {
		names = append(names, s.NamespaceOrDefault())
		for _, other := range slices.Concat(s.Related, s.Foreign) {
			names = append(names, other.NamespaceOrDefault())
		}
	}
	for _, installed := range p.installed {
		if installed.GetNamespace() != "" {
			names = append(names, installed.GetNamespace())
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		installed := slices.ContainsFunc(p.installed, func(i objects.RepositoryObject) bool { return i.GetKind() == "Namespace" && i.GetName() == name })
		if !installed && !slices.ContainsFunc(p.samples, func(s Sample) bool {
			return s.CreatesNamespace(name) || slices.ContainsFunc(s.Related, func(w objects.RepositoryObject) bool { return w.CreatesNamespace(name) })
		}) {
			namespace := objects.RepositoryObject{}
			namespace.SetUnstructuredContent(map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}})
			all = append(all, namespace)
		}
	}
	return all
}
