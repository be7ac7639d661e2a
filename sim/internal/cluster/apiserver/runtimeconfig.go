package apiserver

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
)

// The flag --runtime-config of a bare server changes only its endpoints. A disabled kind keeps its objects, and an alpha or
// beta version is a view of the kind's stable version, even in a release that does not serve the stable one yet.

// selectAPIs makes the server serve the selected APIs.
func (s *Server) selectAPIs(apis runtimeconfig.APISelection) {
	if apis == s.catalog.APIs {
		return
	}
	given := slices.Clone(s.catalog.Given)
	for _, k := range apis.Prereleases(s.catalog.Release.Version.Minor()) {
		isOfKind := func(r Resource) bool { return r.GVK().GroupKind() == k.GroupKind() }
		stable := slices.IndexFunc(defaultResources, isOfKind)
		if stable >= 0 && !slices.ContainsFunc(given, isOfKind) {
			given = append(given, defaultResources[stable])
			s.stores = append(s.stores, store{})
		}
	}
	s.catalog = catalog.Of(s.catalog.Release, apis, given)
}
