package apiserver

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Get returns the current revision of an object, in the version in which it is stored.
func (s *Server) Get(ref engine.Ref) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	if o := s.store(res).Get(ref.Key()); o != nil {
		return o, nil
	}
	return nil, res.NotFound(ref.Name)
}

// List returns the objects of a kind in one namespace, or in all if namespace is "", sorted by
// namespace/name. It returns nil for a kind that is not served.
func (s *Server) List(kind, namespace string) []*Object {
	res := s.catalog.ByKind[kind]
	if res == nil {
		return nil
	}
	return slices.Clone(objectstore.Within(s.store(res).Objects, namespace))
}

// Count returns how many objects of a kind exist, in constant time.
func (s *Server) Count(kind string) int {
	res := s.catalog.ByKind[kind]
	if res == nil {
		return 0
	}
	return len(s.store(res).Objects)
}

// lookUp returns an object, or nil if the object or its kind does not exist.
func (s *Server) lookUp(kind, key string) *Object {
	if res := s.catalog.ByKind[kind]; res != nil {
		return s.store(res).Get(key)
	}
	return nil
}

// CRDNamed returns the content of a CRD, or nil if it does not exist.
func (s *Server) crdNamed(name string) map[string]any {
	return s.lookUp(builtin.CRDKind.Kind, name).ContentOrNil()
}
