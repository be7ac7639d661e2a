package goruntime

import "github.com/vmreplay/vmreplay/sim/internal/build/patch"

var mapOrder = &patch.Patch{
	Name:      "map-order",
	Purpose:   "takes the order of each loop over a map from the run's seed",
	Necessity: patch.Required,
	Edits: []patch.SourceEdit{
		patch.Struct("runtime/runtime2.go", "g").AddFields(`mapLoops mapLoops`),
		// In a bubble, rand only seeds the maps on the stack.
		patch.Func("runtime/rand.go", "rand").Prepend(`
			if getg().isSimulated() {
				return mapSeed()
			}`),
		patch.Func("runtime/rand.go", "maps_rand").Prepend(`
			if simulated {
				return mapSeed()
			}`),
		patch.Func("internal/runtime/maps/table.go", "Iter.Init").
			Replace(`it.entryOffset = rand()`, `it.entryOffset, it.dirOffset = loopOffsets(typ.Hash, m.used)`),
		patch.Func("internal/runtime/maps/table.go", "Iter.Init").Replace(`it.dirOffset = rand()`, ``),
		// A HashTrieMap is the content of a sync.Map.
		patch.Func("internal/sync/hashtriemap.go", "HashTrieMap.initSlow").Replace(`runtime_rand()`, `syncMapSeed()`),
		patch.Func("internal/sync/hashtriemap.go", "HashTrieMap.Range").Prepend(`countSyncMapLoop()`),
		// In stock Go, the hash of a NaN is a random number.
		patch.Func("runtime/alg.go", "f32hash").Prepend(`
			if f := *(*float32)(p); f != f && simulated {
				return nanHash()
			}`),
		patch.Func("runtime/alg.go", "f64hash").Prepend(`
			if f := *(*float64)(p); f != f && simulated {
				return nanHash()
			}`),
	},
	Adds: added(
		"runtime/vmreplay_maps.go",
		"internal/runtime/maps/vmreplay.go",
	),
}
