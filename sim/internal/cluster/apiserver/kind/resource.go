// Package kind describes one kind of object to the API server: its names, its endpoints, and the rules that default and
// validate writes. The rules are Kubernetes' own registry strategies. Package builtin provides them for built-in kinds, and
// package crd for custom resources.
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
	// Key is the kind's name in an engine.Ref, and thus in traces and conditions. The default is
	// Kind, or Kind.Group if another kind already has that name.
	Key string

	ShortNames, Categories []string
	Namespaced             bool
	// Status is set if the kind has a status subresource. The main endpoint then never changes the
	// status, and the subresource changes nothing else.
	Status bool
	// Internal marks a table of an external system that is kept in the same store. It is not served
	// over HTTP and does not appear in discovery.
	Internal bool
	// Unserved is set if the kind's CRD serves no version. The kind keeps its names and its stored
	// objects, but has no endpoint and does not appear in discovery.
	Unserved bool
	// New returns an empty typed object. It is nil for kinds without a Go type.
	New func() runtime.Object

	// Rules default and validate writes. If nil, the kind is treated as a custom resource whose
	// schema allows everything.
	Rules *Rules
	// Verbs are the verbs of the main resource; nil means all. A kind that cannot be listed is not
	// stored.
	Verbs metav1.Verbs
	// Subresources lists the subresources other than "status".
	Subresources []Subresource
	// Views are the other versions in which the kind is served.
	Views []View
	// Converter is the conversion webhook of a CRD with several versions, if it has one.
	Converter Webhook
	// Conform returns a copy of content without the fields that the schema of a CRD lacks, and with the
	// schema's defaults if defaults is set. It is nil for kinds without a CRD. Unlike Rules, it compiles
	// no validation.
	Conform func(content map[string]any, defaults bool) (map[string]any, error)
	// Field resolves a field selector label other than name and namespace. It is nil if the kind
	// supports no others.
	Field func(label string) (Field, error)
	// Scale holds the field paths of the "scale" subresource, if the kind has one.
	Scale *apiextensionsv1.CustomResourceSubresourceScale
	// OpenAPI returns the kind's OpenAPI document. If nil, the document is derived from the Go
	// type.
	OpenAPI func() (*spec3.OpenAPI, error)
	// Definition returns the kind's CRD as a server serves it; it is nil for kinds without a CRD.
	// The result is shared and must not be modified.
	Definition func() map[string]any
	// Table chooses the columns that kubectl shows; nil means the name and age columns.
	Table rest.TableConvertor
	// ReturnsDeleted is set if DELETE returns the object instead of a Status.
	ReturnsDeleted bool
}

// A Subresource describes one subresource for discovery.
type Subresource struct {
	Name  string
	Body  schema.GroupVersionKind
	Verbs metav1.Verbs
}

// A Field holds the path that a field selector reads. Zero is the value of a missing field.
type Field struct{ Path, Zero string }

// A View is a served version of a kind other than its storage version. In converts to the storage
// version, and Out converts from it.
type View struct {
	Group, Version string
	New            func() runtime.Object // returns an empty typed object; nil if this version has no Go type
	In, Out        func(content map[string]any) (map[string]any, error)
	// Converter is the conversion webhook, if any. It replaces In and Out.
	Converter Webhook
	// Resource is this version of a CRD, with its own rules and subresources. The server then uses it
	// instead of the fields above. If it is nil, the rules of the storage version apply.
	Resource *Resource
}

// Undefined reports whether the CRD of a custom kind was deleted or has not been created yet.
func (r *Resource) Undefined() bool { return r.Verbs != nil && len(r.Verbs) == 0 }

// GVK returns the kind's group, version and name.
func (r *Resource) GVK() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: r.Group, Version: r.Version, Kind: r.Kind}
}
