package objectstore

import "time"

// A kube-apiserver replica serves a list with resourceVersion=0 from its own watch cache, which can
// be older than what the client has already seen. All other reads wait for the cache to catch up,
// so they are never stale.

// An instant records the virtual time at which a resourceVersion was written.
type instant struct {
	at      time.Duration
	version uint64
}

// VersionTimes records when each resourceVersion was written.
type VersionTimes struct{ instants []instant }

// Add records a write, which must be the latest.
func (v *VersionTimes) Add(at time.Duration, version uint64) {
	v.instants = append(v.instants, instant{at, version})
}

// VersionAt returns the resourceVersion that the server had at a virtual time.
func (v *VersionTimes) VersionAt(at time.Duration) uint64 {
	version := uint64(1)
	for _, t := range v.instants {
		if t.at > at {
			break
		}
		version = t.version
	}
	return version
}

// WroteSince reports whether the store has a write after the version.
func (s *Collection) WroteSince(version uint64) bool {
	records, ok := s.Since(version)
	return !ok || len(records) > 0
}
