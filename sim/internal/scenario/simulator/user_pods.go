package simulator

import "github.com/vmreplay/vmreplay/sim/internal/engine"

// FailContainers makes the containers of a pod exit with an error, and reports whether they were
// running.
func (u user) FailContainers(pod engine.Ref) bool { return u.stubs.FailContainers(pod) }
