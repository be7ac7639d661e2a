package discover

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A RepositoryObject is a Kubernetes object from the repository.
type RepositoryObject struct {
	unstructured.Unstructured
	From    string         // the file or folder that the object comes from; "file:line" for a Markdown block
	Cluster bool           // the object's kind is cluster-scoped
	Guess   *Accompaniment // nil unless the object was added because a run lacked it
}

// NamespaceOrDefault returns the namespace of the object, or "default" if it has none.
func (o *RepositoryObject) NamespaceOrDefault() string { return cmp.Or(o.GetNamespace(), "default") }

// Manifest returns a copy of the object as a scenario applies it: with a namespace only if it is
// namespaced, and with stringData moved to data.
func (o *RepositoryObject) Manifest() map[string]any {
	applied := RepositoryObject{Unstructured: *o.DeepCopy()}
	applied.SetNamespace("")
	if !o.Cluster {
		applied.SetNamespace(o.NamespaceOrDefault())
	}
	moveStringData(&applied)
	return applied.Object
}

// Ref identifies the object. The namespace is "default" if the object has none.
func (o *RepositoryObject) Ref() engine.Ref {
	return engine.Ref{Kind: o.GetKind(), Namespace: o.NamespaceOrDefault(), Name: o.GetName()}
}

// CreatesNamespace reports whether the object is a cluster-scoped custom resource with the name of
// a namespace, such as a project or tenant. Its operator is assumed to create that namespace.
func (o *RepositoryObject) CreatesNamespace(namespace string) bool {
	return o.Cluster && o.GetName() == namespace && builtinResource(*o) == nil
}

func (o *RepositoryObject) moveTo(from, to string) {
	if o.Cluster || o.NamespaceOrDefault() != from {
		return
	}
	o.Unstructured = *o.DeepCopy() // copy before changing it: other samples share this object's content
	o.SetNamespace(to)
}

func groupKind(o RepositoryObject) apischema.GroupKind { return o.GroupVersionKind().GroupKind() }

// containsObject reports whether all has an object with the kind, namespace and name of o.
func containsObject(all []RepositoryObject, o *RepositoryObject) bool {
	return slices.ContainsFunc(all, func(other RepositoryObject) bool { return other.Ref() == o.Ref() })
}

// builtinResource returns the resource of an object whose kind is built into Kubernetes, or nil.
func builtinResource(o RepositoryObject) *apiserver.Resource {
	all := apiserver.Builtin()
	if i := slices.IndexFunc(all, func(r apiserver.Resource) bool { return r.GVK() == o.GroupVersionKind() }); i >= 0 {
		return &all[i]
	}
	return nil
}

func isBuiltinGroup(group string) bool {
	return slices.ContainsFunc(apiserver.Builtin(), func(r apiserver.Resource) bool { return r.Group == group })
}

// isClusterScoped reports whether the kind of an object is cluster-scoped.
func isClusterScoped(crds []RepositoryObject, o RepositoryObject) bool {
	if served := builtinResource(o); served != nil {
		return !served.Namespaced
	}
	d, _ := crdFor(crds, o)
	return specText(d, "scope") == "Cluster"
}

// isServed reports whether the kind of an object is built in or defined by one of the CRDs.
func isServed(crds []RepositoryObject, o RepositoryObject) bool {
	_, custom := crdFor(crds, o)
	return custom || builtinResource(o) != nil
}

func size(o RepositoryObject) int {
	text, _ := o.MarshalJSON() // cannot fail: the object was decoded from JSON
	return len(text)
}

// moveStringData encodes a Secret's stringData into its data, as the API server does.
func moveStringData(o *RepositoryObject) {
	plain, _ := o.Object["stringData"].(map[string]any)
	if o.GetKind() != "Secret" || plain == nil {
		return
	}
	data, _ := o.Object["data"].(map[string]any)
	if data == nil {
		data = map[string]any{}
	}
	for key, value := range plain {
		data[key] = base64.StdEncoding.EncodeToString([]byte(fmt.Sprint(value)))
	}
	o.Object["data"] = data
	delete(o.Object, "stringData")
}
