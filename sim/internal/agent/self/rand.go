package self

import (
	"math/rand"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
)

// seedRun is provided by the patched runtime and is nil without it.
//
//go:linkname seedRun runtime.vmreplaySeed
var seedRun func(seed uint64, others protocol.Chances)

// Repeats reports whether this program was built with the patched runtime, which makes its runs
// deterministic.
func Repeats() bool { return seedRun != nil }

// Seed makes the randomness in this bubble deterministic. Without the patched runtime it can seed
// only the global source of math/rand. Concurrent runs share that source and can affect each other,
// so a search gives each worker its own process.
func Seed(seed uint64, others protocol.Chances) {
	if seedRun != nil {
		seedRun(seed, others)
		return
	}
	enableRandSeed()
	//nolint:staticcheck // there is no other way to reach what libraries draw from
	rand.Seed(int64(seed))
}
