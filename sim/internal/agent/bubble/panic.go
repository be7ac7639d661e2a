package bubble

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// bubbles maps the Go runtime's ID of each synctest bubble to the run inside it.
var bubbles sync.Map // uint64 -> *run

// Panicked reports a panic that a library recovered in one of a process's goroutines; value is the
// recovered value. Call it on the goroutine that panicked, which identifies the run. It returns
// false outside a run.
func Panicked(value any, stack []byte) bool {
	v, ok := bubbles.Load(goroutine.CurrentBubble())
	if !ok {
		return false
	}
	r := v.(*run)
	a := protocol.Arrival{Kind: protocol.Panic, Process: r.processNames(), Text: fmt.Sprintf("%v\n\n%s", value, stack)}
	return r.inbox.add(inboxEntry{Arrival: a})
}

// processNames names the processes that an unidentified goroutine may belong to. If several are
// running, the reader has to tell them apart by the stack.
func (r *run) processNames() string {
	r.procs.Lock()
	defer r.procs.Unlock()
	return strings.Join(slices.Sorted(maps.Keys(r.processes)), " or ")
}
