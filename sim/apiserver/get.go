package apiserver

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Get returns the current revision of an object, in the version in which it is stored.
func (s *Server) Get(ref engine.Ref) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	if o := s.store(res).get(ref.Key()); o != nil {
		return o, nil
	}
	return nil, notFound(res, ref.Name)
}

// List returns the objects of a kind in one namespace, or in all if namespace is "", sorted by
// namespace/name. It returns nil for a kind that is not served.
func (s *Server) List(kind, namespace string) []*Object {
	res := s.catalog.byKind[kind]
	if res == nil {
		return nil
	}
	return slices.Clone(within(s.store(res).objects, namespace))
}

// Count returns how many objects of a kind exist, in constant time.
func (s *Server) Count(kind string) int {
	res := s.catalog.byKind[kind]
	if res == nil {
		return 0
	}
	return len(s.store(res).objects)
}

// lookUp returns an object, or nil if the object or its kind does not exist.
func (s *Server) lookUp(kind, key string) *Object {
	if res := s.catalog.byKind[kind]; res != nil {
		return s.store(res).get(key)
	}
	return nil
}
