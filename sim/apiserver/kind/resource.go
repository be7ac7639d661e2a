// Package kind says what an API server knows of one kind of object: its names, its
// endpoints, and the rules by which writes of it are completed and checked. The
// rules are Kubernetes' own registry strategies; package builtin has those of the
// built-in kinds, package crd makes those of custom resources.
package kind

import (
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kube-openapi/pkg/spec3"
)

// A Resource is one kind of object that a server stores.
type Resource struct {
	Group, Version, Plural, Singular, Kind string
	// Key names the kind in an engine.Ref, and so in traces and conditions; empty
	// means Kind, or, if another kind has that name already, Kind.Group.
	Key string

	ShortNames, Categories []string
	Namespaced             bool
	// Status says that the kind has a status subresource: then the main
	// endpoint never changes the status, and "status" changes nothing else.
	Status bool
	// Internal marks a table of another system that is kept in the same store.
	// It is never served over HTTP and never discovered.
	Internal bool
	// New makes an empty typed form; nil for kinds without one.
	New func() runtime.Object

	// Rules complete and check what is written; nil means those of a custom
	// resource whose schema allows everything.
	Rules *Rules
	// Verbs of the kind itself; nil means all. A kind that cannot be listed is
	// not stored.
	Verbs metav1.Verbs
	// Subresources beside "status".
	Subresources []Subresource
	// Views are the other versions in which the kind is served.
	Views []View
	// Field finds a field that objects can be selected by, besides their name and
	// namespace; nil means that there are none.
	Field func(label string) (Field, error)
	// Scale is where an object with the subresource "scale" has its replicas.
	Scale *apiextensionsv1.CustomResourceSubresourceScale
	// OpenAPI describes the kind; nil means that New does.
	OpenAPI func() (*spec3.OpenAPI, error)
	// Definition is the CustomResourceDefinition, as a server shows it; nil for other kinds.
	// It is shared: never modify it.
	Definition func() map[string]any
	// Table chooses the columns that kubectl shows; nil means name and age.
	Table rest.TableConvertor
	// ReturnsDeleted says that a deletion answers with the object, not a Status.
	ReturnsDeleted bool
}

// A Subresource is one endpoint below an object, as discovery tells of it.
type Subresource struct {
	Name  string
	Body  schema.GroupVersionKind
	Verbs metav1.Verbs
}

// A Field is where the value of a field selector is. Zero is the value where there
// is nothing.
type Field struct{ Path, Zero string }

// A View is another version of a kind than the one that is stored. In brings what
// a client sent into the stored version, Out what is stored into this one.
type View struct {
	Group, Version string
	New            func() runtime.Object // nil without a typed form
	In, Out        func(content map[string]any) (map[string]any, error)
	// Converter is the webhook that does it instead, if one does.
	Converter Webhook
}

// Undefined says that the definition of a custom kind is gone, or is yet to come.
func (r *Resource) Undefined() bool { return r.Verbs != nil && len(r.Verbs) == 0 }

// GVK is the kind as objects name it.
func (r *Resource) GVK() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: r.Group, Version: r.Version, Kind: r.Kind}
}
