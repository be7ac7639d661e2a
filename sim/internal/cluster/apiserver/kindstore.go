package apiserver

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
)

// A store is the state of one kind in a server.
type store struct {
	objectstore.Collection
	watches      []*watch // open watches, in the order in which they were opened
	bootstrapped bool     // the bootstrap objects have been added
}

func (s *Server) store(r *catalog.KindVersion) *store {
	st := &s.stores[r.Index]
	if !st.bootstrapped && s.initialCatalog != nil {
		st.bootstrapped = true
		s.bootstrapStore(r, st)
	}
	return st
}

// Compact discards the history of a kind, as etcd compaction does after some minutes: watches and
// lists from an earlier resourceVersion get 410 Gone. Open watches are unaffected. An unknown kind
// is an error.
func (s *Server) Compact(kind string) error {
	res, err := s.kind(kind)
	if err != nil {
		return err
	}
	s.store(res).CompactAll()
	return nil
}
