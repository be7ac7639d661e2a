package apiserver

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Get gives the current state of an object.
func (s *Server) Get(ref engine.Ref) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	return s.find(res, ref, "")
}

// List gives all objects of a kind, of one namespace or of all (""), sorted by
// namespace/name. A kind that is not served has none.
func (s *Server) List(kind, namespace string) []*Object {
	res := s.catalog.byKind[kind]
	if res == nil {
		return nil
	}
	return slices.Clone(within(s.store(res).objects, namespace))
}

// lookUp gives an object, or nil if there is none, or not even its kind.
func (s *Server) lookUp(kind, key string) *Object {
	if res := s.catalog.byKind[kind]; res != nil {
		return s.store(res).get(key)
	}
	return nil
}
