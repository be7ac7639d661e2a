package apiserver

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/apiserver/internal/versioned"
	"github.com/vmreplay/vmreplay/sim/internal/run/runtimeconfig"
)

// The flag --runtime-config of a bare server changes only its endpoints. A disabled kind keeps its objects, and an alpha or
// beta version is a view of the kind's stable version, even in a release that does not serve the stable one yet.

// selectAPIs makes the server serve the selected APIs.
func (s *Server) selectAPIs(apis runtimeconfig.APISelection) {
	if apis == s.catalog.apis {
		return
	}
	given := slices.Clone(s.catalog.given)
	for _, k := range apis.Prereleases(s.catalog.release.Version.Minor()) {
		isOfKind := func(r Resource) bool { return r.GVK().GroupKind() == k.GroupKind() }
		stable := slices.IndexFunc(defaultResources, isOfKind)
		if stable >= 0 && !slices.ContainsFunc(given, isOfKind) {
			given = append(given, defaultResources[stable])
			s.stores = append(s.stores, store{})
		}
	}
	s.catalog = catalogOf(s.catalog.release, apis, given)
}

// withPrereleases returns a resource with a view for each of its kind's versions among some alpha and beta kinds.
func withPrereleases(r Resource, kinds []runtimeconfig.PrereleaseKind) Resource {
	for _, k := range kinds {
		if k.GroupKind() == r.GVK().GroupKind() && k.HasStableVersion {
			r.Views = append(slices.Clip(r.Views), versioned.NewView(r.GVK(), k.GroupVersionKind))
		}
	}
	return r
}

// hides reports whether an endpoint is disabled, or is newer than the release.
func (c *catalog) hides(e endpoint) bool {
	if e.res.custom || e.res.Definition != nil { // a CRD may use the name of a built-in group
		return false
	}
	path := schema.GroupVersionResource{Group: e.as.Group, Version: e.as.Version, Resource: e.res.Plural}
	return !c.apis.Enables(path) || isNewerThan(c.release.Version, e.as.Resource)
}
