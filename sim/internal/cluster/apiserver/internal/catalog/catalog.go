// Package catalog holds the kinds that a server has, the versions in which it serves them, and their discovery and
// OpenAPI documents.
package catalog

import (
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
)

// A KindCatalog holds everything that depends only on the release, the enabled APIs and the set of resources. Servers that
// agree in those share one, which makes creating a server cheap.
type KindCatalog struct {
	Release        emulation.Release
	APIs           runtimeconfig.APISelection
	Given          []kind.Resource
	Resources      []*KindVersion
	ByKind         map[string]*KindVersion // resources by the kind name used in engine.Ref.Kind
	ByType         map[schema.GroupVersionKind]*KindVersion
	ByPath         map[schema.GroupVersionResource]Endpoint
	Served         []Endpoint
	Converts       bool                     // some kind has a conversion webhook
	PolicyBindings []*KindVersion           // the served policyBindingKinds
	discovery      func() map[string][]byte // encoded discovery responses by URL path, without leading and trailing slashes
	openAPI        func() map[string][]byte
	swagger        func() swagger
	Bootstrap      sync.Map // the servers' cache of the objects with which they start
}

// An Endpoint is one served API version of a kind. The rules of Res apply to its requests, and Shown is
// the version that clients see. The two differ only for a built-in kind that is served in another version
// than it is stored in; View then converts the objects.
type Endpoint struct {
	Res   *KindVersion
	View  *kind.View
	Shown *KindVersion
}

// catalogs caches the catalogs created so far. A program uses few sets of resources, so a linear
// search is enough. maxCatalogs bounds the cache in tests that generate sets.
var catalogs struct {
	sync.Mutex
	all []*KindCatalog
}

const maxCatalogs = 32

// Of returns the catalog of some kinds. Equal arguments give the same catalog.
func Of(release emulation.Release, apis runtimeconfig.APISelection, given []kind.Resource) *KindCatalog {
	catalogs.Lock()
	defer catalogs.Unlock()
	for _, c := range catalogs.all {
		if c.Release == release && c.APIs == apis && slices.EqualFunc(c.Given, given, sameResource) {
			return c
		}
	}
	c := newCatalog(release, apis, slices.Clone(given))
	if len(catalogs.all) == maxCatalogs {
		catalogs.all = slices.Delete(catalogs.all, 0, 1)
	}
	catalogs.all = append(catalogs.all, c)
	return c
}

func sameResource(a, b kind.Resource) bool {
	return a.GVK() == b.GVK() && a.Plural == b.Plural && a.Singular == b.Singular && a.Key == b.Key &&
		a.Namespaced == b.Namespaced && a.Status == b.Status && a.Internal == b.Internal && a.Rules == b.Rules &&
		slices.Equal(a.ShortNames, b.ShortNames) && (a.Verbs == nil) == (b.Verbs == nil) && slices.Equal(a.Categories, b.Categories) &&
		a.Unserved == b.Unserved && len(a.Views) == len(b.Views) && sameFunc(a.New, b.New)
}

func sameFunc(a, b any) bool {
	return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer()
}

func newCatalog(release emulation.Release, apis runtimeconfig.APISelection, given []kind.Resource) *KindCatalog {
	c := &KindCatalog{
		Release: release,
		APIs:    apis,
		Given:   given,
		ByKind:  make(map[string]*KindVersion, len(given)),
		ByType:  make(map[schema.GroupVersionKind]*KindVersion, len(given)),
		ByPath:  make(map[schema.GroupVersionResource]Endpoint, len(given)),
	}
	prereleases := apis.Prereleases(release.Version.Minor())
	for i, r := range given {
		res := NewKindVersion(withPrereleases(r, prereleases), i)
		c.Resources = append(c.Resources, res)
		if r.Undefined() {
			continue
		}
		if c.ByKind[res.RefKind] != nil {
			res.RefKind = r.Kind + "." + r.Group
		}
		c.ByKind[res.RefKind] = res
		c.ByType[r.GVK()] = res
		c.serve(res)
		if slices.Contains(policyBindingKinds, res.RefKind) {
			c.PolicyBindings = append(c.PolicyBindings, res)
		}
	}
	if slices.ContainsFunc(c.Resources, func(r *KindVersion) bool { return !r.IsCustom && !r.Internal }) {
		for _, r := range builtin.Requests() {
			c.serve(NewKindVersion(r, -1))
		}
	}
	// Each new CRD makes a new catalog, and a client usually asks only after the last one.
	c.discovery = sync.OnceValue(func() map[string][]byte { return discoveryDocuments(c) })
	c.openAPI, c.swagger = sync.OnceValue(c.buildOpenAPIV3), sync.OnceValue(c.buildOpenAPIV2)
	return c
}

func (c *KindCatalog) serve(res *KindVersion) {
	if res.Internal || res.Unserved {
		return
	}
	endpoints := []Endpoint{{Res: res, Shown: res}}
	c.Converts = c.Converts || res.Converter.Name != ""
	for i := range res.Views {
		view := &res.Views[i]
		if view.Resource != nil {
			version := NewKindVersion(*view.Resource, res.Index)
			version.RefKind, version.New = res.RefKind, res.New
			endpoints = append(endpoints, Endpoint{Res: version, Shown: version})
			continue
		}
		as := NewKindVersion(kind.Resource{Group: view.Group, Version: view.Version, Kind: res.Kind, Plural: res.Plural,
			Namespaced: res.Namespaced, New: view.New, Key: res.RefKind}, res.Index)
		endpoints = append(endpoints, Endpoint{res, view, as})
		c.Converts = c.Converts || view.Converter.Name != ""
	}
	if c.APIs != (runtimeconfig.APISelection{}) || !c.Release.Version.IsNewest() {
		endpoints = slices.DeleteFunc(endpoints, c.hides)
	}
	for _, e := range endpoints {
		c.ByPath[e.GroupVersion().WithResource(res.Plural)] = e
	}
	c.Served = append(c.Served, endpoints...)
}

// GroupVersion returns the API version that clients see.
func (e Endpoint) GroupVersion() schema.GroupVersion { return e.Shown.GVK().GroupVersion() }

// IsBuiltinView reports whether the endpoint serves a built-in kind in another version than the stored one.
func (e Endpoint) IsBuiltinView() bool { return e.View != nil && !e.Res.IsCustom }

// policyBindingKinds are the kinds whose objects activate admission policies.
var policyBindingKinds = []string{"ValidatingAdmissionPolicyBinding", "MutatingAdmissionPolicyBinding"}
