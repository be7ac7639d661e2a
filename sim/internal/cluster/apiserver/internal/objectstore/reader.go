package objectstore

import (
	"iter"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
)

// A ServerState gives the parts of a server access to its kinds and objects.
type ServerState interface {
	// Catalog returns the kinds that the server has now.
	Catalog() *catalog.KindCatalog
	// Collection returns the objects of a kind.
	Collection(*catalog.KindVersion) *Collection
	// List returns a copy of the objects of a kind in one namespace, or in all if namespace is "".
	List(kind, namespace string) []*Object
	// LookUp returns an object, or nil if the object or its kind does not exist.
	LookUp(kind, key string) *Object
}

// TypedObjects yields each object of a built-in kind with its typed form, sorted by name.
func TypedObjects(from ServerState, kind string) iter.Seq2[*Object, runtime.Object] {
	return func(yield func(*Object, runtime.Object) bool) {
		for _, o := range from.List(kind, "") { // List returns a copy, so the caller may write while iterating
			if typed, err := o.Typed(); err == nil && !yield(o, typed) { // decoding succeeded when the object was stored
				return
			}
		}
	}
}
