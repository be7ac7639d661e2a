package lockstep

import (
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

// Branches is the number of branch IDs. Two branches of a program may get the same ID; the second
// one to run then counts as already covered.
const Branches = 1 << 17

// A Branch is a block of the program's own code that a run executed.
type Branch struct {
	Number int
	// At is the first virtual time at which all goroutines were blocked after this code ran. It is
	// no later than any request that the code made.
	At time.Duration
}

// branches records the branches of the run that this process is serving. Only instrumented programs
// record any.
var branches struct {
	taken [Branches]atomic.Bool
	sync.Mutex
	all   []Branch
	dated int // number of entries in all whose At is set
}

// goroutineLabels returns the calling goroutine's pprof labels. Every goroutine that a simulated
// process starts has labels. Goroutines started during package initialization run in real time and
// have none.
//
//go:linkname goroutineLabels runtime/pprof.runtime_getProfLabel
func goroutineLabels() unsafe.Pointer

// Take records that the program took a branch. It does not read the clock, because the patched
// runtime advances the clock on repeated reads.
//
//go:noinline
func Take(number int) {
	if branches.taken[number].Load() || goroutineLabels() == nil || branches.taken[number].Swap(true) {
		return
	}
	branches.Lock()
	defer branches.Unlock()
	branches.all = append(branches.all, Branch{Number: number})
}

// timestampBranches sets the time of the code branches taken since all goroutines were last
// blocked.
func timestampBranches(now time.Duration) {
	branches.Lock()
	defer branches.Unlock()
	for ; branches.dated < len(branches.all); branches.dated++ {
		branches.all[branches.dated].At = now
	}
}

// takeBranches returns the branches of a finished run, except those of its teardown, and resets the
// record.
func takeBranches() []Branch {
	branches.Lock()
	defer branches.Unlock()
	for _, b := range branches.all {
		branches.taken[b.Number].Store(false)
	}
	all := branches.all[:branches.dated]
	branches.all, branches.dated = nil, 0
	return all
}
