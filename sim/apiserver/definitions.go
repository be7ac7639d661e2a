package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// definitionKind is the kind by which a server is told of others.
var crdKind = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}

// ownDefinitions gives a server the definitions of its custom kinds as objects, when
// somebody first asks for any: controllers look there for a label, or whether there is a
// kind at all. Like all that a cluster begins with, they take no revision.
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
