package crd

import (
	"fmt"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	"k8s.io/apiextensions-apiserver/pkg/crdserverscheme"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// RulesOf returns the rules of a custom resource without a CRD. They accept any content that fits
// the Go type, if there is one.
func RulesOf(r *kind.Resource) *kind.Rules {
	var status *apiextensions.CustomResourceSubresourceStatus
	if r.Status {
		status = &apiextensions.CustomResourceSubresourceStatus{}
	}
	strategy := customresource.NewStrategy(crdserverscheme.NewUnstructuredObjectTyper(), r.Namespaced, r.GVK(), nil, nil, nil, status, nil, nil)
	code := &kind.Code{Codec: codec{gvk: r.GVK(), goType: r.New}, Strategy: strategy, Types: managedfields.NewDeducedTypeConverter}
	if r.Status {
		code.Below = map[string]rest.RESTUpdateStrategy{"status": customresource.NewStatusStrategy(strategy)}
	}
	return kind.NewRules(r.GVK().GroupVersion().WithResource(r.Plural), func() *kind.Code { return code })
}

// A versionSchema is the parsed schema of one version of a CRD. It is enough to prune and default an
// object. Compiling the validation, which includes the CEL rules, takes much longer.
type versionSchema struct {
	crd      *definition
	version  *version
	internal apiextensions.CustomResourceDefinitionVersion
	codec    codec
}

// addRules sets the Rules and Conform of one version of a validated CRD. Both do their work on first
// use. If the schema still cannot be compiled, every write in that version fails with that error.
func addRules(r *kind.Resource, storage bool, whole func() (*definition, error)) {
	failure := func(err error) error {
		return apierrors.NewInternalError(fmt.Errorf("the schema of %s.%s cannot be served: %w", r.Plural, r.Group, err))
	}
	parsed := sync.OnceValues(func() (*versionSchema, error) { return parseSchema(whole, r.GVK(), storage) })
	r.Conform = func(content map[string]any, defaults bool) (map[string]any, error) {
		s, err := parsed()
		if err != nil {
			return nil, failure(err)
		}
		content = runtime.DeepCopyJSON(content)
		return content, s.codec.conform(content, defaults)
	}
	r.Rules = kind.NewRules(r.GVK().GroupVersion().WithResource(r.Plural), func() *kind.Code {
		s, err := parsed()
		if err == nil {
			var code *kind.Code
			if code, err = s.compile(); err == nil {
				return code
			}
		}
		code := *RulesOf(r).Code()
		code.Codec = codec{schemaErr: failure(err)}
		return &code
	})
}

func parseSchema(whole func() (*definition, error), gvk schema.GroupVersionKind, storage bool) (*versionSchema, error) {
	d, err := whole()
	if err != nil {
		return nil, err
	}
	s := &versionSchema{crd: d, version: &d.Spec.Versions[slices.IndexFunc(d.Spec.Versions, func(v version) bool { return v.Name == gvk.Version })]}
	if err := apiextensionsv1.Convert_v1_CustomResourceDefinitionVersion_To_apiextensions_CustomResourceDefinitionVersion(s.version, &s.internal, nil); err != nil {
		return nil, err
	}
	structural, err := structuralschema.NewStructural(s.internal.Schema.OpenAPIV3Schema)
	if err != nil {
		return nil, fmt.Errorf("the schema is not structural: %w", err)
	}
	if err := defaulting.PruneDefaults(structural); err != nil {
		return nil, fmt.Errorf("pruning the defaults: %w", err)
	}
	s.codec = newCodec(gvk, structural, storage)
	return s, nil
}

func (s *versionSchema) compile() (*kind.Code, error) {
	d, v, properties := s.crd, s.version, s.internal.Schema.OpenAPIV3Schema
	whole, err := newValidator(properties)
	if err != nil {
		return nil, err
	}
	var status validation.SchemaValidator
	if ofStatus, ok := properties.Properties["status"]; ok {
		if status, err = newValidator(&ofStatus); err != nil {
			return nil, err
		}
	}
	below := apiextensions.CustomResourceSubresources{}
	if s.internal.Subresources != nil {
		below = *s.internal.Subresources
	}
	strategy := customresource.NewStrategy(crdserverscheme.NewUnstructuredObjectTyper(), d.Spec.Scope == apiextensionsv1.NamespaceScoped, s.codec.gvk,
		whole, status, s.codec.schema, below.Status, below.Scale, v.SelectableFields)
	code := &kind.Code{
		Codec: s.codec, Strategy: strategy, FromCRD: true,
		Types: sync.OnceValue(func() managedfields.TypeConverter { return typesOf(d, v.Name) }),
	}
	if below.Status != nil {
		code.Below = map[string]rest.RESTUpdateStrategy{"status": customresource.NewStatusStrategy(strategy)}
	}
	return code, nil
}

// typesOf builds the type converter for server-side apply from the OpenAPI document that the real
// server publishes. Like the real server, it falls back to deduced types on failure.
func typesOf(d *definition, version string) managedfields.TypeConverter {
	document, err := builder.BuildOpenAPIV3(d, version, builder.Options{})
	if err != nil {
		return managedfields.NewDeducedTypeConverter()
	}
	types, err := managedfields.NewTypeConverter(document.Components.Schemas, d.Spec.PreserveUnknownFields)
	if err != nil {
		return managedfields.NewDeducedTypeConverter()
	}
	return types
}
