package objects

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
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
	MoveStringData(&applied)
	return applied.Object
}

// Ref identifies the object. The namespace is "default" if the object has none.
func (o *RepositoryObject) Ref() engine.Ref {
	return engine.Ref{Kind: o.GetKind(), Namespace: o.NamespaceOrDefault(), Name: o.GetName()}
}

// CreatesNamespace reports whether the object is a cluster-scoped custom resource with the name of
// a namespace, such as a project or tenant. Its operator is assumed to create that namespace.
func (o *RepositoryObject) CreatesNamespace(namespace string) bool {
	return o.Cluster && o.GetName() == namespace && BuiltinResource(*o) == nil
}

// MoveBetween moves the object to the namespace to, if it is in the namespace from.
func (o *RepositoryObject) MoveBetween(from, to string) {
	if o.Cluster || o.NamespaceOrDefault() != from {
		return
	}
	o.Unstructured = *o.DeepCopy() // copy before changing it: other samples share this object's content
	o.SetNamespace(to)
}

// GroupKind returns the API group and the kind of an object.
func GroupKind(o RepositoryObject) apischema.GroupKind { return o.GroupVersionKind().GroupKind() }

// Contains reports whether all has an object with the kind, namespace and name of o.
func Contains(all []RepositoryObject, o *RepositoryObject) bool {
	return slices.ContainsFunc(all, func(other RepositoryObject) bool { return other.Ref() == o.Ref() })
}

// BuiltinResource returns the resource of an object whose kind is built into Kubernetes, or nil.
func BuiltinResource(o RepositoryObject) *apiserver.Resource {
	all := apiserver.Builtin()
	if i := slices.IndexFunc(all, func(r apiserver.Resource) bool { return r.GVK() == o.GroupVersionKind() }); i >= 0 {
		return &all[i]
	}
	return nil
}

// IsBuiltinGroup reports whether Kubernetes itself serves an API group.
func IsBuiltinGroup(group string) bool {
	return slices.ContainsFunc(apiserver.Builtin(), func(r apiserver.Resource) bool { return r.Group == group })
}

// IsClusterScoped reports whether the kind of an object is cluster-scoped.
func IsClusterScoped(crds []RepositoryObject, o RepositoryObject) bool {
	if served := BuiltinResource(o); served != nil {
		return !served.Namespaced
	}
	d, _ := CRDFor(crds, o)
	return SpecText(d, "scope") == "Cluster"
}

// IsServed reports whether the kind of an object is built in or defined by one of the CRDs.
func IsServed(crds []RepositoryObject, o RepositoryObject) bool {
	_, custom := CRDFor(crds, o)
	return custom || BuiltinResource(o) != nil
}

// Size returns the length of an object in JSON.
func Size(o RepositoryObject) int {
	text, _ := o.MarshalJSON() // cannot fail: the object was decoded from JSON
	return len(text)
}

// MoveStringData encodes a Secret's stringData into its data, as the API server does.
func MoveStringData(o *RepositoryObject) {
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

// An Accompaniment says why an object accompanies a sample although the repository does not state that it should.
type Accompaniment struct {
	// Text names the object, such as "Secret default/key". Why continues Text: "which the Backup refers to".
	Text, Why string
	// Details say how the object's content was chosen.
	Details []string
}

// Filter returns a new list with the objects for which keep is true.
func Filter(all []RepositoryObject, keep func(RepositoryObject) bool) []RepositoryObject {
	return slices.DeleteFunc(slices.Clone(all), func(o RepositoryObject) bool { return !keep(o) })
}
