package world

import (
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// drawing keeps runs apart that draw from math/rand, which is one for the whole
// process: leader election draws whenever it waits, and an informer before it lists
// anew. Others may go on side by side.
var drawing sync.RWMutex

// alone waits until a run may begin, and returns what ends it.
func (s *Story) alone(schedule []engine.Fault) (end func()) {
	if len(s.Replicas()) > 0 || slices.ContainsFunc(schedule, listsAnew) {
		drawing.Lock()
		return drawing.Unlock
	}
	drawing.RLock()
	return drawing.RUnlock
}

// listsAnew says that an informer fails to list or to watch, and begins again.
func listsAnew(f engine.Fault) bool {
	asks := f.Verb() == "list" || f.Verb() == "watch"
	return f.Effect == fault.Gone || f.Effect != nil && asks
}
