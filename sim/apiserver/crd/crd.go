// Package crd builds kinds from CRDs: their names, defaulting and validation. It uses the libraries
// of the real server.
package crd

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	registration "k8s.io/api/admissionregistration/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/controller/openapi/builder"
	"k8s.io/apiextensions-apiserver/pkg/registry/customresource/tableconvertor"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/spec3"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// crdRules returns the rules for CRD objects themselves. They reject non-structural schemas, and
// CEL rules that do not compile or are too expensive.
var crdRules = sync.OnceValue(func() *kind.Rules {
	all := builtin.Resources()
	return all[slices.IndexFunc(all, func(r kind.Resource) bool { return r.Kind == "CustomResourceDefinition" })].Rules
})

// kindCache caches kinds by the state of their CRD, because compiling a schema takes much longer
// than a run.
var kindCache sync.Map // kind.State.ID -> kind.Resource

// Define returns the kind that a CRD defines. Objects are kept in the storage version, and
// converted to and from the other served versions (see kind.View).
func Define(content map[string]any) (kind.Resource, error) {
	r, _, err := define(content)
	return r, err
}

// maxSize is a real server's limit for the size of a request.
const maxSize = 3 << 20

// define is Define, and also returns the CRD with its defaults.
func define(content map[string]any) (kind.Resource, map[string]any, error) {
	meta, _ := content["metadata"].(map[string]any)
	known := map[string]any{"name": meta["name"], "uid": "any"}
	for _, part := range []string{"annotations", "labels"} { // groups under k8s.io need an approval annotation
		if meta[part] != nil {
			known[part] = meta[part]
		}
	}
	state, err := crdRules().Create(map[string]any{"apiVersion": content["apiVersion"], "kind": content["kind"],
		"metadata": known, "spec": content["spec"]}, nil)
	if err != nil {
		return kind.Resource{}, nil, err
	}
	if known, ok := kindCache.Load(state.ID); ok {
		return known.(kind.Resource), state.Content, nil
	}
	if size := len(kind.AppendJSON(nil, state.Content)); size > maxSize {
		return kind.Resource{}, nil, fmt.Errorf("%v is too large for a server: want at most %d bytes of JSON, found %d: shorten its descriptions", meta["name"], maxSize, size)
	}
	d := new(definition)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(state.Content, d); err != nil {
		return kind.Resource{}, nil, err
	}
	r, err := resourceOf(d, func() (*definition, error) { return d, nil })
	if err == nil {
		kindCache.Store(state.ID, r)
	}
	return r, state.Content, err
}

type (
	definition = apiextensionsv1.CustomResourceDefinition
	version    = apiextensionsv1.CustomResourceDefinitionVersion
)

// resourceOf builds a kind from d, which may lack its schemas. whole returns the CRD with schemas;
// it is called when the kind is first written or its OpenAPI document is needed.
func resourceOf(d *definition, whole func() (*definition, error)) (kind.Resource, error) {
	served := slices.DeleteFunc(slices.Clone(d.Spec.Versions), func(v version) bool { return !v.Served })
	if len(served) == 0 {
		return kind.Resource{}, fmt.Errorf("%s serves no version: set served in one of spec.versions", d.Name)
	}
	stored := &served[max(0, slices.IndexFunc(served, func(v version) bool { return v.Storage }))]
	names := d.Spec.Names
	r := kind.Resource{
		Group: d.Spec.Group, Version: stored.Name, Plural: names.Plural, Singular: names.Singular, Kind: names.Kind,
		ShortNames: names.ShortNames, Categories: names.Categories,
		Namespaced: d.Spec.Scope == apiextensionsv1.NamespaceScoped,
		Status:     stored.Subresources != nil && stored.Subresources.Status != nil,
		Field:      selectable(stored.SelectableFields),
	}
	if err := describe(&r, stored); err != nil {
		return r, fmt.Errorf("version %s of %s: %w", stored.Name, d.Name, err)
	}
	r.OpenAPI = func() (*spec3.OpenAPI, error) {
		d, err := whole()
		if err != nil {
			return nil, err
		}
		return builder.BuildOpenAPIV3(d, stored.Name, builder.Options{})
	}
	r.Definition = sync.OnceValue(func() map[string]any { return acceptedCRD(whole) })
	r.Rules = kind.NewRules(r.GVK().GroupVersion().WithResource(r.Plural), func() *kind.Code { return codeOf(&r, whole) })
	for i := range served {
		if served[i].Name != stored.Name {
			r.Views = append(r.Views, newView(d, r.GVK(), served[i].Name))
		}
	}
	return r, nil
}

// acceptedCRD returns the CRD as an object, with the status of an established CRD.
func acceptedCRD(whole func() (*definition, error)) map[string]any {
	d, err := whole()
	if err != nil {
		return map[string]any{}
	}
	accepted := *d
	accepted.APIVersion, accepted.Kind = apiextensionsv1.SchemeGroupVersion.String(), "CustomResourceDefinition"
	accepted.Status = apiextensionsv1.CustomResourceDefinitionStatus{AcceptedNames: d.Spec.Names, Conditions: []apiextensionsv1.CustomResourceDefinitionCondition{
		{Type: apiextensionsv1.NamesAccepted, Status: apiextensionsv1.ConditionTrue, Reason: "NoConflicts"},
		{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue, Reason: "InitialNamesAccepted"},
	}}
	for _, v := range d.Spec.Versions {
		if v.Storage {
			accepted.Status.StoredVersions = []string{v.Name}
		}
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&accepted)
	if err != nil {
		return map[string]any{}
	}
	return content
}

// describe sets the kind's printer columns and scale subresource.
func describe(r *kind.Resource, v *version) (err error) {
	if len(v.AdditionalPrinterColumns) == 0 {
		v.AdditionalPrinterColumns = []apiextensionsv1.CustomResourceColumnDefinition{{Name: "Age", Type: "date",
			Description: metav1.ObjectMeta{}.SwaggerDoc()["creationTimestamp"], JSONPath: ".metadata.creationTimestamp"}}
	}
	if r.Table, err = tableconvertor.New(v.AdditionalPrinterColumns); err != nil {
		return err
	}
	if below := v.Subresources; below != nil && below.Scale != nil {
		r.Scale = below.Scale
		r.Subresources = []kind.Subresource{{Name: "scale", Body: schema.GroupVersionKind{Group: "autoscaling", Version: "v1", Kind: "Scale"}, Verbs: metav1.Verbs{"get", "patch", "update"}}}
	}
	return nil
}

// newView serves a kind in another version. Without a conversion webhook, only apiVersion changes.
func newView(d *definition, stored schema.GroupVersionKind, version string) kind.View {
	kept, shown := stored.GroupVersion().String(), schema.GroupVersion{Group: stored.Group, Version: version}.String()
	rename := func(from, to string) func(map[string]any) (map[string]any, error) {
		return func(content map[string]any) (map[string]any, error) {
			if given := content["apiVersion"]; given != from {
				return nil, apierrors.NewBadRequest(fmt.Sprintf("the API version in the data (%v) does not match the expected API version (%s)", given, from))
			}
			content = maps.Clone(content)
			content["apiVersion"] = to
			return content, nil
		}
	}
	view := kind.View{Group: stored.Group, Version: version, In: rename(shown, kept), Out: rename(kept, shown)}
	if c := d.Spec.Conversion; c != nil && c.Strategy == apiextensionsv1.WebhookConverter {
		view.Converter.Name = d.Name
		if at := c.Webhook; at != nil && at.ClientConfig != nil {
			view.Converter = kind.WebhookOf(d.Name, registration.WebhookClientConfig{
				URL: at.ClientConfig.URL, Service: (*registration.ServiceReference)(at.ClientConfig.Service), CABundle: at.ClientConfig.CABundle,
			})
		}
	}
	return view
}

func selectable(fields []apiextensionsv1.SelectableField) func(string) (kind.Field, error) {
	return func(label string) (kind.Field, error) {
		if slices.ContainsFunc(fields, func(f apiextensionsv1.SelectableField) bool { return f.JSONPath == "."+label }) {
			return kind.Field{Path: label}, nil
		}
		return kind.Field{}, fmt.Errorf("field label not supported: %s", label)
	}
}

// Merge returns base with each kind replaced by its counterpart in defined, which supplies schemas,
// names and subresources. The Go types of base are kept. Kinds that base lacks are appended.
func Merge(base, defined []kind.Resource) []kind.Resource {
	merged := slices.Clone(base)
	for _, d := range defined {
		i := slices.IndexFunc(merged, func(b kind.Resource) bool { return b.GVK() == d.GVK() })
		if i < 0 {
			merged = append(merged, d)
			continue
		}
		d.New, d.Key = merged[i].New, merged[i].Key
		merged[i] = d
	}
	return merged
}
