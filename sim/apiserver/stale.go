package apiserver

import "time"

// A kube-apiserver replica serves a list with resourceVersion=0 from its own watch cache, which can
// be older than what the client has already seen. All other reads wait for the cache to catch up,
// so they are never stale.

// An instant records the virtual time at which a resourceVersion was written.
type instant struct {
	at      time.Duration
	version uint64
}

// versionBefore returns the resourceVersion that the server had the given duration ago, but no
// earlier than the start of the run.
func (s *Server) versionBefore(ago time.Duration) uint64 {
	at := max(s.clock.Elapsed()-ago, 0)
	version := uint64(1)
	for _, t := range s.times {
		if t.at > at {
			break
		}
		version = t.version
	}
	return version
}

// wroteSince reports whether the store has a write after the version.
func (s *store) wroteSince(version uint64) bool {
	records, ok := s.since(version)
	return !ok || len(records) > 0
}
