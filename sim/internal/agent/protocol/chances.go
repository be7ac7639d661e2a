package protocol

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

// PeerSeedShift is the bit position at which the number of a child process is added to its seed.
const PeerSeedShift = 32
