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
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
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

// codeOf compiles the storage version of a validated CRD. If the schema still cannot be compiled,
// every write of the kind fails with that error.
func codeOf(r *kind.Resource, whole func() (*definition, error)) *kind.Code {
	d, err := whole()
	if err == nil {
		var code *kind.Code
		if code, err = compile(d, &d.Spec.Versions[slices.IndexFunc(d.Spec.Versions, func(v version) bool { return v.Name == r.Version })]); err == nil {
			return code
		}
	}
	code := *RulesOf(r).Code()
	code.Codec = codec{schemaErr: apierrors.NewInternalError(fmt.Errorf("the schema of %s.%s cannot be served: %w", r.Plural, r.Group, err))}
	return &code
}

func compile(d *definition, v *version) (*kind.Code, error) {
	var internal apiextensions.CustomResourceDefinitionVersion
	if err := apiextensionsv1.Convert_v1_CustomResourceDefinitionVersion_To_apiextensions_CustomResourceDefinitionVersion(v, &internal, nil); err != nil {
		return nil, err
	}
	properties := internal.Schema.OpenAPIV3Schema
	structural, err := structuralschema.NewStructural(properties)
	if err != nil {
		return nil, fmt.Errorf("the schema is not structural: %w", err)
	}
	if err := defaulting.PruneDefaults(structural); err != nil {
		return nil, fmt.Errorf("pruning the defaults: %w", err)
	}
	whole, _, err := validation.NewSchemaValidator(properties)
	if err != nil {
		return nil, err
	}
	var status validation.SchemaValidator
	if ofStatus, ok := properties.Properties["status"]; ok {
		if status, _, err = validation.NewSchemaValidator(&ofStatus); err != nil {
			return nil, err
		}
	}
	below := apiextensions.CustomResourceSubresources{}
	if internal.Subresources != nil {
		below = *internal.Subresources
	}
	gvk := schema.GroupVersionKind{Group: d.Spec.Group, Version: v.Name, Kind: d.Spec.Names.Kind}
	strategy := customresource.NewStrategy(crdserverscheme.NewUnstructuredObjectTyper(), d.Spec.Scope == apiextensionsv1.NamespaceScoped, gvk,
		whole, status, structural, below.Status, below.Scale, v.SelectableFields)
	code := &kind.Code{
		Codec: codec{gvk: gvk, schema: structural}, Strategy: strategy,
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
