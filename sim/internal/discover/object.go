package discover

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// An Object is one document of YAML.
type Object struct {
	unstructured.Unstructured
	From    string // its file
	Cluster bool   // its kind has no namespace
}

func (o *Object) NamespaceOrDefault() string { return cmp.Or(o.GetNamespace(), "default") }

// applied is the object as a user applies it.
func (o *Object) Manifest() map[string]any {
	applied := Object{Unstructured: *o.DeepCopy()}
	if applied.SetNamespace(""); !o.Cluster {
		applied.SetNamespace(o.NamespaceOrDefault())
	}
	moveStringData(&applied)
	return applied.Object
}

// Ref identifies the object. The namespace is "default" if the object has none.
func (o *Object) Ref() engine.Ref {
	return engine.Ref{Kind: o.GetKind(), Namespace: o.NamespaceOrDefault(), Name: o.GetName()}
}

// makes says that a custom resource of the whole cluster is called as a namespace is: a project or a
// tenant, whose namespace its operator makes.
func (o *Object) CreatesNamespace(namespace string) bool {
	return o.Cluster && o.GetName() == namespace && builtinResource(*o) == nil
}

func (o *Object) moveTo(from, to string) {
	if o.Cluster || o.NamespaceOrDefault() != from {
		return
	}
	o.Unstructured = *o.DeepCopy() // which other examples have, too
	o.SetNamespace(to)
}

// among says that there is an object of that kind and name.
func containsObject(all []Object, o *Object) bool {
	return slices.ContainsFunc(all, func(other Object) bool { return other.Ref() == o.Ref() })
}

// builtin is the kind of an object, if it is Kubernetes' own.
func builtinResource(o Object) *apiserver.Resource {
	all := apiserver.Builtin()
	if i := slices.IndexFunc(all, func(r apiserver.Resource) bool { return r.GVK() == o.GroupVersionKind() }); i >= 0 {
		return &all[i]
	}
	return nil
}

// isOfCluster says that an object has no namespace.
func isClusterScoped(kinds []Object, o Object) bool {
	if served := builtinResource(o); served != nil {
		return !served.Namespaced
	}
	i := slices.IndexFunc(kinds, func(k Object) bool { return definesKindOf(k, o) })
	if i < 0 {
		return false
	}
	scope, _, _ := unstructured.NestedString(kinds[i].Object, "spec", "scope")
	return scope == "Cluster"
}

// served says that the cluster has the kind of an object.
func isServed(kinds []Object, o Object) bool {
	return slices.ContainsFunc(kinds, func(k Object) bool { return definesKindOf(k, o) }) || builtinResource(o) != nil
}

func size(o Object) int {
	text, _ := o.MarshalJSON() // what was read can be written
	return len(text)
}

// code moves the plain texts of a Secret to where a server keeps them.
func moveStringData(o *Object) {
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
