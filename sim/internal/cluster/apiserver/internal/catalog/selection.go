package catalog

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/versioned"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
)

// withPrereleases returns a resource with a view for each of its kind's versions among some alpha and beta kinds.
func withPrereleases(r kind.Resource, kinds []runtimeconfig.PrereleaseKind) kind.Resource {
	for _, k := range kinds {
		if k.GroupKind() == r.GVK().GroupKind() && k.HasStableVersion {
			r.Views = append(slices.Clip(r.Views), versioned.NewView(r.GVK(), k.GroupVersionKind))
		}
	}
	return r
}

// hides reports whether an endpoint is disabled, or is newer than the release.
func (c *KindCatalog) hides(e Endpoint) bool {
	if e.Res.IsCustom || e.Res.Definition != nil { // a CRD may use the name of a built-in group
		return false
	}
	path := schema.GroupVersionResource{Group: e.Shown.Group, Version: e.Shown.Version, Resource: e.Res.Plural}
	return !c.APIs.Enables(path) || isNewerThan(c.Release.Version, e.Shown.Resource)
}
