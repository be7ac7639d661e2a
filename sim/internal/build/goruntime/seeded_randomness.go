package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var seededRandomness = &patch.Patch{
	Name:      "seeded-randomness",
	Purpose:   "takes all random numbers, and the order of select and of timers, from the run's seed",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/synctest.go", "synctestBubble").AddFields(`
			randState randState
			streamSeeds [numRandStreams]uint64`),
		patch.Struct("runtime/runtime2.go", "g").AddFields(`randState randState`),
		patch.Func("runtime/proc.go", "newproc1").Statement("newg.bubble = callergp.bubble").After(`seedGoroutine(newg, callergp)`),
		patch.Func("runtime/select.go", "selectgo").Replace(`cheaprandn(`, `bubbleRandn(`),
		patch.Func("runtime/time.go", "timer.maybeAdd").Replace(`cheaprand()`, `bubbleRandn(1<<32 - 1)`),

		// These functions give random numbers to the program.
		patch.Func("runtime/rand.go", "randn").Replace(`rand()`, `programRand()`),
		patch.Func("runtime/rand.go", "legacy_fastrand").Replace(`rand()`, `programRand()`),
		patch.Func("runtime/rand.go", "legacy_fastrand64").Replace(`rand()`, `programRand()`),
		patch.Func("hash/maphash/maphash.go", "MakeSeed").Replace(`randUint64()`, `programRand()`),
		linkRand("math/rand/rand.go", "mathRand"),
		linkRand("math/rand/v2/rand.go", "mathRand"),
		linkRand("os/tempfile.go", "programRand"),
		patch.Func("crypto/internal/sysrand/rand.go", "Read").Prepend(`
			if isSeeded() && bubbleRandBytes(b) {
				return
			}`),

		// A source that was seeded before the run, as libraries do with the time of the process's start, returns the run's
		// numbers.
		patch.Struct("math/rand/rng.go", "rngSource").AddFields(`bubble uint32`),
		patch.Func("math/rand/rng.go", "rngSource.Seed").Prepend(`rng.bubble = bubbleID()`),
		patch.Func("math/rand/rng.go", "rngSource.Uint64").Prepend(`
			if id := bubbleID(); id != 0 && id != rng.bubble {
				return runtime_rand()
			}`),
		// Seed does nothing in a bubble, so that a concurrent run cannot reseed the global source.
		patch.Func("math/rand/rand.go", "Seed").Prepend(`
			if bubbleID() != 0 {
				return
			}`),
	},
	Adds: added(
		"runtime/vmreplay_rand.go",
		"hash/maphash/vmreplay.go",
		"math/rand/vmreplay.go",
		"crypto/internal/sysrand/vmreplay.go",
	),
}

// linkRand redirects the function through which a package gets random numbers from the runtime.
func linkRand(file, function string) patch.SourceEdit {
	return patch.File(file).Replace(`//go:linkname runtime_rand runtime.rand`, `//go:linkname runtime_rand runtime.`+function)
}
