package bubble

import (
	"crypto/rsa"
	"io"
	"math/rand/v2"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/agent/self"
)

// rsaKeyHook returns the result of rsa.GenerateKey, or nil to let that function search for primes.
//
//go:linkname rsaKeyHook crypto/rsa.vmreplayKey
var rsaKeyHook func(random io.Reader, bits int) *rsa.PrivateKey

func init() {
	if self.Repeats() {
		rsaKeyHook = keyOfScenario
	}
}

// keyOfScenario implements rsaKeyHook, except in a suite. Saved findings depend on the random numbers that follow a key, so it
// draws exactly one for a key of 2,048 bits, and leaves all other sizes to the search for primes.
func keyOfScenario(_ io.Reader, bits int) *rsa.PrivateKey {
	found, inRun := bubbles.Load(goroutine.CurrentBubble())
	if bits != 2048 || !inRun {
		return nil
	}
	r := found.(*run)
	return r.keys.TakeForProcess(r.options.Seed>>protocol.PeerSeedShift, bits, rand.Uint64())
}
