package guest

import (
	cryptorand "crypto/rand"
	"crypto/rsa"
	"io"
	"math/rand/v2"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/rsakeys"
)

// rsaKeyHook returns the result of rsa.GenerateKey, or nil to let that function search for primes.
//
//go:linkname rsaKeyHook crypto/rsa.vmreplayKey
var rsaKeyHook func(random io.Reader, bits int) *rsa.PrivateKey

//go:linkname copiesSchemas github.com/go-openapi/spec.vmreplayCopiesSchemas
var copiesSchemas bool

// installFastPaths implements wire.BinarySettings.NoFastPaths.
func installFastPaths(areOff bool) {
	if areOff {
		rsaKeyHook = func(io.Reader, int) *rsa.PrivateKey { return nil } // without a hook, the few keys of scenarios would repeat
		return
	}
	copiesSchemas = true
	installKeyPool()
}

func installKeyPool() {
	systemReader := cryptorand.Reader
	var keys rsakeys.KeyPool
	rsaKeyHook = func(random io.Reader, bits int) *rsa.PrivateKey {
		// A test with a reader of its own may expect that reader's error, or the same key twice.
		hasOwnReader := random != systemReader || cryptorand.Reader != systemReader
		if hasOwnReader || goroutine() == 0 {
			return nil
		}
		choice := rand.Uint64()
		enterSimulator()
		defer leaveSimulator()
		return keys.Take(bits, choice)
	}
}
