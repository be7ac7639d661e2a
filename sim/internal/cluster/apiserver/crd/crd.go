// Package crd builds kinds from CRDs: their names, defaulting and validation. It uses the libraries
// of the real server.
package crd

import (
	"fmt"
	"maps"
	"slices"
	"strings"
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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// crdRules returns the rules for CRD objects themselves. They reject non-structural schemas, and
// CEL rules that do not compile or are too expensive.
var crdRules = sync.OnceValue(func() *kind.Rules {
	all := builtin.Resources()
	return all[slices.IndexFunc(all, func(r kind.Resource) bool { return r.Kind == "CustomResourceDefinition" })].Rules
})

// kindCache caches kinds by the state of their CRD, because compiling a schema takes much longer
// than a run.
var kindCache sync.Map // releaseKey of kind.State.ID -> kind.Resource

// A releaseKey identifies a CRD in one release of Kubernetes. Releases differ in the CEL functions and the formats that they know.
type releaseKey struct {
	release emulation.Release
	content memo.Hash
}

func inCurrentRelease(content memo.Hash) releaseKey {
	return releaseKey{emulation.Current(), content}
}

// Define returns the kind that a CRD defines, in its storage version. Each other served version is a
// kind.View with its own schema.
func Define(content map[string]any) (kind.Resource, error) {
	if known, ok := validCRDs.Load(inCurrentRelease(outline.SchemaKey(content))); ok {
		return known.(*validCRD).redefine(content)
	}
	r, _, err := define(content)
	return r, err
}

// maxSize is a real server's limit for the size of a request.
const maxSize = 3 << 20

// validate defaults and validates a CRD, of whose metadata it keeps the name, labels and annotations.
func validate(content map[string]any) (kind.Result, error) {
	meta, _ := content["metadata"].(map[string]any)
	known := map[string]any{"name": meta["name"], "uid": "any"}
	for _, part := range []string{"annotations", "labels"} { // groups under k8s.io need an approval annotation
		if meta[part] != nil {
			known[part] = meta[part]
		}
	}
	return outline.Create(crdRules(), map[string]any{"apiVersion": content["apiVersion"], "kind": content["kind"],
		"metadata": known, "spec": content["spec"]})
}

// define validates a whole CRD. It returns the kind, and the CRD with its defaults.
func define(content map[string]any) (kind.Resource, map[string]any, error) {
	state, err := validate(content)
	if err != nil {
		return kind.Resource{}, nil, err
	}
	if known, ok := kindCache.Load(inCurrentRelease(state.ID)); ok {
		return known.(kind.Resource), state.Content, nil
	}
	meta, _ := content["metadata"].(map[string]any)
	if size := len(kind.AppendJSON(nil, state.Content)); size > maxSize {
		return kind.Resource{}, nil, fmt.Errorf("%v is too large for a server: want at most %d bytes of JSON, found %d: shorten its descriptions", meta["name"], maxSize, size)
	}
	d := new(definition)
	if err := jsonconv.FromContent(state.Content, d); err != nil {
		return kind.Resource{}, nil, err
	}
	whole := func() (*definition, error) { return d, nil }
	r, err := resourceOf(d, whole)
	if err == nil {
		kindCache.Store(inCurrentRelease(state.ID), r)
		(&validCRD{kind: r, brief: d, whole: whole}).remember(emulation.Current(), content, state.Content)
	}
	return r, state.Content, err
}

type (
	definition = apiextensionsv1.CustomResourceDefinition
	version    = apiextensionsv1.CustomResourceDefinitionVersion
)

// internalSuffix ends the group of a CRD that describes a table of an external system. See kind.Resource.Internal.
const internalSuffix = ".vmreplay"

// resourceOf builds a kind from d, which may lack its schemas. whole returns the CRD with schemas;
// it is called when the kind is first written or its OpenAPI document is needed.
func resourceOf(d *definition, whole func() (*definition, error)) (kind.Resource, error) {
	served := slices.DeleteFunc(slices.Clone(d.Spec.Versions), func(v version) bool { return !v.Served })
	storable := served
	if len(served) == 0 {
		storable = d.Spec.Versions
	}
	if len(storable) == 0 {
		return kind.Resource{}, fmt.Errorf("%s has no version: add one to spec.versions", d.Name)
	}
	stored := &storable[max(0, slices.IndexFunc(storable, func(v version) bool { return v.Storage }))]
	var r kind.Resource
	release := emulation.Current()
	accepted := sync.OnceValue(func() map[string]any {
		content := acceptedCRD(whole)
		frozen.Freeze(content)
		if content["spec"] != nil { // a client can now write the CRD back
			(&validCRD{kind: r, brief: d, whole: whole}).remember(release, content)
		}
		return content
	})
	shared := sync.OnceValues(whole) // the compiled versions keep the CRD, so they share one copy
	inVersion := func(v *version) (*kind.Resource, error) {
		one, err := describe(d, v)
		one.Definition = accepted
		one.OpenAPI = func() (*spec3.OpenAPI, error) {
			d, err := whole()
			if err != nil {
				return nil, err
			}
			return builder.BuildOpenAPIV3(d, v.Name, builder.Options{})
		}
		addRules(one, v == stored, shared)
		if strings.HasSuffix(one.Group, internalSuffix) { // the external system validates its rows, whose names may be any text
			one.Internal, one.Rules = true, kind.NewRules(schema.GroupVersionResource{}, func() *kind.Code { return &kind.Code{} })
		}
		return one, err
	}
	storage, err := inVersion(stored)
	if err != nil {
		return *storage, fmt.Errorf("version %s of %s: %w", stored.Name, d.Name, err)
	}
	r = *storage
	for i := range served {
		if v := &served[i]; v != stored {
			other, _ := inVersion(v) // like a real server, print the default columns instead of invalid ones
			r.Views = append(r.Views, newView(r.GVK(), other))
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

// describe returns one version of a kind with its names, subresources and printer columns. An error
// concerns the columns only.
func describe(d *definition, v *version) (*kind.Resource, error) {
	names := d.Spec.Names
	r := &kind.Resource{
		Group: d.Spec.Group, Version: v.Name, Plural: names.Plural, Singular: names.Singular, Kind: names.Kind,
		ShortNames: names.ShortNames, Categories: names.Categories,
		Namespaced: d.Spec.Scope == apiextensionsv1.NamespaceScoped,
		Status:     v.Subresources != nil && v.Subresources.Status != nil,
		Unserved:   !v.Served,
		Field:      selectable(v.SelectableFields),
		Converter:  converterOf(d),
	}
	if below := v.Subresources; below != nil && below.Scale != nil {
		r.Scale = below.Scale
		r.Subresources = []kind.Subresource{{Name: "scale", Body: schema.GroupVersionKind{Group: "autoscaling", Version: "v1", Kind: "Scale"}, Verbs: metav1.Verbs{"get", "patch", "update"}}}
	}
	columns := v.AdditionalPrinterColumns
	if len(columns) == 0 {
		columns = []apiextensionsv1.CustomResourceColumnDefinition{{Name: "Age", Type: "date",
			Description: metav1.ObjectMeta{}.SwaggerDoc()["creationTimestamp"], JSONPath: ".metadata.creationTimestamp"}}
	}
	table, err := tableconvertor.New(columns)
	if err == nil {
		r.Table = table
	}
	return r, err
}

// converterOf returns the conversion webhook of a CRD, or the zero Webhook if it needs none.
func converterOf(d *definition) kind.Webhook {
	c := d.Spec.Conversion
	if c == nil || c.Strategy != apiextensionsv1.WebhookConverter || len(d.Spec.Versions) == 1 {
		return kind.Webhook{}
	}
	if c.Webhook == nil || c.Webhook.ClientConfig == nil {
		return kind.Webhook{Name: d.Name}
	}
	at := c.Webhook.ClientConfig
	return kind.WebhookOf(d.Name, registration.WebhookClientConfig{URL: at.URL, Service: (*registration.ServiceReference)(at.Service), CABundle: at.CABundle})
}

// newView serves a kind in another version. Its In and Out change only apiVersion.
func newView(stored schema.GroupVersionKind, r *kind.Resource) kind.View {
	kept, shown := stored.GroupVersion().String(), r.GVK().GroupVersion().String()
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
	return kind.View{Group: r.Group, Version: r.Version, In: rename(shown, kept), Out: rename(kept, shown), Converter: r.Converter, Resource: r}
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
