package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// crdKind is the group and kind of CRDs.
var crdKind = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}

// bootstrapCRDs stores a CRD object for each custom kind of the server when CRDs are first
// accessed. Controllers read CRDs to check a label or whether a kind exists. Like all bootstrap
// objects, these consume no resourceVersion.
func (s *Server) bootstrapCRDs(of *resource, began string) {
	for _, r := range s.catalog.given {
		if r.Definition == nil {
			continue
		}
		content := maps.Clone(r.Definition())
		meta := maps.Clone(child(content, "metadata"))
		name := text(meta, "name")
		if name == "" || s.stores[of.index].get(name) != nil {
			continue
		}
		meta["uid"], meta["creationTimestamp"], meta["generation"] = s.identity.uid(of.key, name), began, int64(1)
		content["metadata"] = meta
		s.stores[of.index].put(newObject(of, content, 1))
	}
}
