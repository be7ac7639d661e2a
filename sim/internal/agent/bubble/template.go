package bubble

import (
	"errors"

	"github.com/vmreplay/vmreplay/sim/internal/agent/ipc"
)

// A child whose packages are slow to initialize may serve as a template. It then executes no run itself. Instead it makes a copy
// of itself for each run, which goes on as a child of its own.

// serveAsTemplate handles a frame with Fork or Reap. After Fork it returns twice: in the template, and in the copy.
var serveAsTemplate = func(*ipc.Wire, *ipc.Frame) (isCopy bool, _ error) {
	return false, errors.New("lockstep: a process can be copied only on Linux")
}
