package apiserver

import "github.com/vmreplay/vmreplay/sim/internal/engine"

var _ engine.Toucher = (*Server)(nil)

// Touch implements engine.Toucher. It stands for a write that changes no field that a controller
// compares, such as another manager's server-side apply of a value that is already set, or a storage
// migration. Neither admission nor field management runs.
func (s *Server) Touch(ref engine.Ref) (version uint64, err error) {
	old, err := s.Get(ref)
	if err != nil {
		return 0, err
	}
	o := s.write(old.Resource(), old, old.At(old.Version()).Content()) // at copies the maps that write modifies
	return o.Version(), nil
}
