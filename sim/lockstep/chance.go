package lockstep

import (
	"math/rand"
	_ "unsafe" // for go:linkname
)

// Chances are seeds beside the one of a run, each for one kind of chance: another one gives
// the run another order of maps, say, and leaves the rest as it was. They take effect in
// programs that were built with the changed Go of sim/tree/goroot, and are in its order.
type Chances [5]uint64

// What a search may vary.
const (
	Maps       = iota // the order in which maps are iterated over
	Selects           // which of several ready cases a select takes
	Goroutines        // which goroutine runs first
)

// seedRun belongs to the changed Go, and is nil without it.
//
//go:linkname seedRun runtime.vmreplaySeed
var seedRun func(seed uint64, others Chances)

// Repeats says whether this program was built with the changed Go.
func Repeats() bool { return seedRun != nil }

// seed makes what is random in this bubble repeat. An unchanged Go can only do so for the
// top-level functions of math/rand. That source is one for the whole process: runs that go on
// side by side and draw from it can disturb each other, so a search gives each worker a process.
func seed(seed uint64, others Chances) {
	if seedRun != nil {
		seedRun(seed, others)
		return
	}
	enableRandSeed()
	//nolint:staticcheck // there is no other way to reach what libraries draw from
	rand.Seed(int64(seed))
}
