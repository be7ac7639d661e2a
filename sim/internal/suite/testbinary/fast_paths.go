package testbinary

import (
	cryptorand "crypto/rand"
	"crypto/rsa"
	"io"
	"math/rand/v2"
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/agent/rsakey"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/machine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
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
		rsaKeyHook = func(io.Reader, int) *rsa.PrivateKey { return nil } // with the agent's hook, the suite would get the keys of scenarios
		return
	}
	copiesSchemas = true
	installKeyPool()
}

// pooledSizes are the sizes in bits for which the agent knows primes.
var pooledSizes = []int{2048, 3072, 4096}

func installKeyPool() {
	systemReader := cryptorand.Reader
	var pools map[int]*rsakey.KeyPool
	rsaKeyHook = func(random io.Reader, bits int) *rsa.PrivateKey {
		// A test with a reader of its own may expect that reader's error, or the same key twice.
		hasOwnReader := random != systemReader || cryptorand.Reader != systemReader
		if hasOwnReader || patched.Goroutine() == 0 {
			return nil
		}
		if machine.DrawHook != nil && !machine.DrawHook() {
			return nil
		}
		choice := rand.Uint64()
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		if !slices.Contains(pooledSizes, bits) {
			return nil
		}
		if pools == nil {
			pools = map[int]*rsakey.KeyPool{}
		}
		if pools[bits] == nil {
			pools[bits] = &rsakey.KeyPool{}
		}
		return pools[bits].Take(bits, choice)
	}
}
