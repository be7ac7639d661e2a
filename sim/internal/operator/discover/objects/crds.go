package objects

import (
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
)

// CRDKind is the kind of a CRD.
const CRDKind = "CustomResourceDefinition"

// SameKind reports whether two CRDs define the same group and kind. An API server serves only the
// first.
func SameKind(a, b RepositoryObject) bool { return DefinedKind(a) == DefinedKind(b) }

// IsValidCRD reports whether an object is a CRD that the API server accepts.
func IsValidCRD(o RepositoryObject) bool {
	if o.GetKind() != CRDKind {
		return false
	}
	_, err := crd.Define(o.Object)
	return err == nil
}

// CountCRDs returns how many of the objects are CRDs.
func CountCRDs(all []RepositoryObject) int {
	return len(Filter(all, func(o RepositoryObject) bool { return o.GetKind() == CRDKind }))
}

// DefinesKindOf reports whether a CRD defines the kind of an object.
func DefinesKindOf(d, object RepositoryObject) bool {
	return SpecText(d, "names", "kind") == object.GetKind() && SpecText(d, "group") == GroupKind(object).Group
}

// CRDFor returns the CRD that defines the kind of an object, or false if there is none.
func CRDFor(crds []RepositoryObject, o RepositoryObject) (RepositoryObject, bool) {
	return FindCRD(crds, GroupKind(o))
}

// FindVersion returns the first version of a CRD that matches, or nil if there is none or it has no schema.
func FindVersion(kind RepositoryObject, matches func(apiextensionsv1.CustomResourceDefinitionVersion) bool) *apiextensionsv1.CustomResourceDefinitionVersion {
	var d apiextensionsv1.CustomResourceDefinition
	if runtime.DefaultUnstructuredConverter.FromUnstructured(kind.Object, &d) != nil {
		return nil
	}
	i := slices.IndexFunc(d.Spec.Versions, matches)
	if i < 0 || d.Spec.Versions[i].Schema == nil || d.Spec.Versions[i].Schema.OpenAPIV3Schema == nil {
		return nil
	}
	return &d.Spec.Versions[i]
}

// SpecSchema returns the schema of spec in the sample's version of a CRD, or nil.
func SpecSchema(kind, sample RepositoryObject) *apiextensionsv1.JSONSchemaProps {
	version := FindVersion(kind, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool {
		return DefinedKind(kind).Group+"/"+v.Name == sample.GetAPIVersion()
	})
	if version == nil {
		return nil
	}
	return new(version.Schema.OpenAPIV3Schema.Properties["spec"])
}

// FindCRD returns the CRD that defines a kind, or false if there is none.
func FindCRD(crds []RepositoryObject, kind apischema.GroupKind) (RepositoryObject, bool) {
	i := slices.IndexFunc(crds, func(d RepositoryObject) bool { return DefinedKind(d) == kind })
	if i < 0 {
		return RepositoryObject{}, false
	}
	return crds[i], true
}

// DefinedKind returns the group and kind that a CRD defines.
func DefinedKind(d RepositoryObject) apischema.GroupKind {
	return apischema.GroupKind{Group: SpecText(d, "group"), Kind: SpecText(d, "names", "kind")}
}

// SpecText returns the string at a path in the spec of an object, or "".
func SpecText(o RepositoryObject, path ...string) string {
	text, _, _ := unstructured.NestedString(o.Object, append([]string{"spec"}, path...)...)
	return text
}
