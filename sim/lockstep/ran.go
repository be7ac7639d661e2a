package lockstep

import (
	"sync"
	"sync/atomic"
	"unsafe"
)

// Traced says that the functions of a program are to say that they run. Those of a program that
// is built to be traced ask it when they begin. There is one for all runs of a process: only one
// at a time is traced.
var Traced atomic.Bool

// ran are the functions that ran in a bubble since the last quiet point, in the order in which they
// began.
var ran struct {
	sync.Mutex
	bubble uint64
	all    []string
	once   map[string]bool
	inside map[unsafe.Pointer]bool // goroutines of the bubble, by their labels
}

// Ran says that a function of a program begins, by its place and name.
func Ran(function string) {
	ran.Lock()
	defer ran.Unlock()
	if !ran.once[function] && isInside() {
		ran.once[function] = true
		ran.all = append(ran.all, function)
	}
}

// isInside says that this goroutine is in the bubble that is traced. Only its stack tells, which
// takes long to print; but all that have its labels come from one process of one run.
func isInside() bool {
	labels := ownLabels()
	inside, known := ran.inside[labels]
	if !known {
		inside = currentBubble() == ran.bubble
		if labels != nil {
			ran.inside[labels] = inside
		}
	}
	return inside
}

// trace begins anew with a bubble. What ran before, or runs outside, has its own time.
func trace(bubble uint64) {
	takeRan()
	ran.Lock()
	defer ran.Unlock()
	ran.bubble, ran.inside = bubble, map[unsafe.Pointer]bool{}
	Traced.Store(bubble != 0)
}

func takeRan() []string {
	ran.Lock()
	defer ran.Unlock()
	all := ran.all
	ran.all, ran.once = nil, map[string]bool{}
	return all
}
