package apiserver

// SkipVersions advances the counter of resource versions, so that the next write gets the version next. Clients see the same
// in a real cluster after many writes of kinds that they do not watch. The counter never goes back.
func (s *Server) SkipVersions(next uint64) {
	if next > s.version {
		s.version = next - 1
	}
}
