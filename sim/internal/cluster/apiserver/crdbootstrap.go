package apiserver

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// bootstrapCRDs stores a CRD object for each custom kind of the server when CRDs are first
// accessed. Controllers read CRDs to check a label or whether a kind exists. Like all bootstrap
// objects, these consume no resourceVersion.
func (s *Server) bootstrapCRDs(of *catalog.KindVersion, began string) {
	for _, r := range s.catalog.Given {
		if r.Definition == nil {
			continue
		}
		content := maps.Clone(r.Definition())
		meta := maps.Clone(jsonmap.Child(content, "metadata"))
		name := jsonmap.Text(meta, "name")
		if name == "" || s.stores[of.Index].Get(name) != nil {
			continue
		}
		meta["uid"], meta["creationTimestamp"], meta["generation"] = s.identity.UID(of.RefKind, name), began, int64(1)
		content["metadata"] = meta
		s.stores[of.Index].Put(objectstore.NewObject(of, content, 1))
	}
}
