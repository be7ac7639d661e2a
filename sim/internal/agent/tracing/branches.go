package tracing

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// Branches is the number of branch IDs. Two branches of a program may get the same ID; the second
// one to run then counts as already covered.
const Branches = 1 << 17

// branches records the branches of the run that this process is serving. Only instrumented programs
// record any.
var branches struct {
	taken [Branches]atomic.Bool
	sync.Mutex
	all   []protocol.Branch
	dated int // number of entries in all whose At is set
}

// Take records that the program took a branch. It does not read the clock, because the patched
// runtime advances the clock on repeated reads.
//
//go:noinline
func Take(number int) {
	if branches.taken[number].Load() || goroutine.Labels() == nil || branches.taken[number].Swap(true) {
		return
	}
	branches.Lock()
	defer branches.Unlock()
	branches.all = append(branches.all, protocol.Branch{Number: number})
}

// TimestampBranches sets the time of the code branches taken since all goroutines were last
// blocked.
func TimestampBranches(now time.Duration) {
	branches.Lock()
	defer branches.Unlock()
	for ; branches.dated < len(branches.all); branches.dated++ {
		branches.all[branches.dated].At = now
	}
}

// TakeBranches returns the branches of a finished run, except those of its teardown, and resets the
// record.
func TakeBranches() []protocol.Branch {
	branches.Lock()
	defer branches.Unlock()
	for _, b := range branches.all {
		branches.taken[b.Number].Store(false)
	}
	all := branches.all[:branches.dated]
	branches.all, branches.dated = nil, 0
	return all
}
