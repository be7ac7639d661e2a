package lockstep

import (
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

// Branches is how many numbers there are for the branches of a program. Two may have the same
// one: the second is then taken for known.
const Branches = 1 << 17

// A Branch is a block of a program's own code that a run came to.
type Branch struct {
	Number int
	// At is the first quiet point after it: no later than anything that the block asked for.
	At time.Duration
}

// branches are those of the run that this process serves. Only a program that is built to be traced
// has any.
var branches struct {
	taken [Branches]atomic.Bool
	sync.Mutex
	all   []Branch
	dated int // how many of them have their instant
}

// ownLabels are those of this goroutine. All that a process of a run starts has some, and what the
// packages of a program started by themselves, in real time, has none.
//
//go:linkname ownLabels runtime/pprof.runtime_getProfLabel
func ownLabels() unsafe.Pointer

// Take says that a program takes a branch. It does not read the clock, which moves for who does
// so again and again.
//
//go:noinline
func Take(number int) {
	if branches.taken[number].Load() || ownLabels() == nil || branches.taken[number].Swap(true) {
		return
	}
	branches.Lock()
	defer branches.Unlock()
	branches.all = append(branches.all, Branch{Number: number})
}

// dateBranches gives their instant to those that were taken since the last quiet point.
func dateBranches(now time.Duration) {
	branches.Lock()
	defer branches.Unlock()
	for ; branches.dated < len(branches.all); branches.dated++ {
		branches.all[branches.dated].At = now
	}
}

// endBranches gives those of a run that is over, without those of its teardown.
func endBranches() []Branch {
	branches.Lock()
	defer branches.Unlock()
	for _, b := range branches.all {
		branches.taken[b.Number].Store(false)
	}
	all := branches.all[:branches.dated]
	branches.all, branches.dated = nil, 0
	return all
}
