package lockstep

import (
	"math/rand"
	_ "unsafe" // for go:linkname
)

// Chances are extra seeds, one for each kind of randomness. Changing one changes only that kind,
// such as map order. They take effect only with the patched runtime (sim/internal/build/goruntime), and are
// indexed like its random number streams.
type Chances [5]uint64

// The indexes of Chances that a search may vary.
const (
	Maps       = iota // map iteration order
	Selects           // which of several ready cases a select takes
	Goroutines        // which goroutine runs first
)

// peerSeedShift is the bit position at which the number of a child process is added to its seed.
const peerSeedShift = 32

// seedRun is provided by the patched runtime and is nil without it.
//
//go:linkname seedRun runtime.vmreplaySeed
var seedRun func(seed uint64, others Chances)

// Repeats reports whether this program was built with the patched runtime, which makes its runs
// deterministic.
func Repeats() bool { return seedRun != nil }

// seed makes the randomness in this bubble deterministic. Without the patched runtime it can seed
// only the global source of math/rand. Concurrent runs share that source and can affect each other,
// so a search gives each worker its own process.
func seed(seed uint64, others Chances) {
	if seedRun != nil {
		seedRun(seed, others)
		return
	}
	enableRandSeed()
	//nolint:staticcheck // there is no other way to reach what libraries draw from
	rand.Seed(int64(seed))
}
