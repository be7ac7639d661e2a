package apiserver

import (
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/run/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/run/runtimeconfig"
)

// A catalog holds everything that depends only on the release, the enabled APIs and the set of resources. Servers that
// agree in those share one, which makes creating a server cheap.
type catalog struct {
	release        emulation.Release
	apis           runtimeconfig.APISelection
	given          []Resource
	resources      []*resource
	byKind         map[string]*resource // resources by the kind name used in engine.Ref.Kind
	byType         map[schema.GroupVersionKind]*resource
	byPath         map[schema.GroupVersionResource]endpoint
	served         []endpoint
	converts       bool                     // some kind has a conversion webhook
	policyBindings []*resource              // the served policyBindingKinds
	discovery      func() map[string][]byte // encoded discovery responses by URL path, without leading and trailing slashes
	openAPI        func() map[string][]byte
	swagger        func() swagger
	bootstrap      sync.Map // bootstrapVariant -> *bootstrapCache
}

// An endpoint is one served API version of a kind. The rules of res apply to its requests, and the field
// "as" is the resource that clients see. The two differ only for a built-in kind that is served in
// another version than it is stored in; the field view then converts the objects.
type endpoint struct {
	res  *resource
	view *kind.View
	as   *resource
}

// catalogs caches the catalogs created so far. A program uses few sets of resources, so a linear
// search is enough. maxCatalogs bounds the cache in tests that generate sets.
var catalogs struct {
	sync.Mutex
	all []*catalog
}

const maxCatalogs = 32

func catalogOf(release emulation.Release, apis runtimeconfig.APISelection, given []Resource) *catalog {
	catalogs.Lock()
	defer catalogs.Unlock()
	for _, c := range catalogs.all {
		if c.release == release && c.apis == apis && slices.EqualFunc(c.given, given, sameResource) {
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

func sameResource(a, b Resource) bool {
	return a.GVK() == b.GVK() && a.Plural == b.Plural && a.Singular == b.Singular && a.Key == b.Key &&
		a.Namespaced == b.Namespaced && a.Status == b.Status && a.Internal == b.Internal && a.Rules == b.Rules &&
		slices.Equal(a.ShortNames, b.ShortNames) && (a.Verbs == nil) == (b.Verbs == nil) && slices.Equal(a.Categories, b.Categories) &&
		a.Unserved == b.Unserved && len(a.Views) == len(b.Views) && sameFunc(a.New, b.New)
}

func sameFunc(a, b any) bool {
	return reflect.ValueOf(a).Pointer() == reflect.ValueOf(b).Pointer()
}

func newCatalog(release emulation.Release, apis runtimeconfig.APISelection, given []Resource) *catalog {
	c := &catalog{
		release: release,
		apis:    apis,
		given:   given,
		byKind:  make(map[string]*resource, len(given)),
		byType:  make(map[schema.GroupVersionKind]*resource, len(given)),
		byPath:  make(map[schema.GroupVersionResource]endpoint, len(given)),
	}
	prereleases := apis.Prereleases(release.Version.Minor())
	for i, r := range given {
		res := newResource(withPrereleases(r, prereleases), i)
		c.resources = append(c.resources, res)
		if r.Undefined() {
			continue
		}
		if c.byKind[res.key] != nil {
			res.key = r.Kind + "." + r.Group
		}
		c.byKind[res.key] = res
		c.byType[r.GVK()] = res
		c.serve(res)
		if slices.Contains(policyBindingKinds, res.key) {
			c.policyBindings = append(c.policyBindings, res)
		}
	}
	if slices.ContainsFunc(c.resources, func(r *resource) bool { return !r.custom && !r.Internal }) {
		for _, r := range builtin.Requests() {
			c.serve(newResource(r, -1))
		}
	}
	// Each new CRD makes a new catalog, and a client usually asks only after the last one.
	c.discovery = sync.OnceValue(func() map[string][]byte { return discoveryDocuments(c) })
	c.openAPI, c.swagger = sync.OnceValue(c.buildOpenAPIV3), sync.OnceValue(c.buildOpenAPIV2)
	return c
}

func (c *catalog) serve(res *resource) {
	if res.Internal || res.Unserved {
		return
	}
	endpoints := []endpoint{{res: res, as: res}}
	c.converts = c.converts || res.Converter.Name != ""
	for i := range res.Views {
		view := &res.Views[i]
		if view.Resource != nil {
			version := newResource(*view.Resource, res.index)
			version.key, version.New = res.key, res.New
			endpoints = append(endpoints, endpoint{res: version, as: version})
			continue
		}
		as := newResource(Resource{Group: view.Group, Version: view.Version, Kind: res.Kind, Plural: res.Plural,
			Namespaced: res.Namespaced, New: view.New, Key: res.key}, res.index)
		endpoints = append(endpoints, endpoint{res, view, as})
		c.converts = c.converts || view.Converter.Name != ""
	}
	if c.apis != (runtimeconfig.APISelection{}) || !c.release.Version.IsNewest() {
		endpoints = slices.DeleteFunc(endpoints, c.hides)
	}
	for _, e := range endpoints {
		c.byPath[e.groupVersion().WithResource(res.Plural)] = e
	}
	c.served = append(c.served, endpoints...)
}

func (e endpoint) groupVersion() schema.GroupVersion { return e.as.GVK().GroupVersion() }

// isBuiltinView reports whether the endpoint serves a built-in kind in another version than the stored one.
func (e endpoint) isBuiltinView() bool { return e.view != nil && !e.res.custom }

// toServedVersion converts an object to the endpoint's API version.
func (e endpoint) toServedVersion(o *Object) (*Object, error) {
	if e.view == nil {
		return o, nil
	}
	content, err := e.view.Out(o.content)
	return &Object{res: e.as, ref: o.ref, key: o.key, version: o.version, content: content}, err
}
