package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
	_ "github.com/vmreplay/vmreplay/sim/internal/util/quietstart" // until limitMemory takes over
	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
)

// A run allocates tens of megabytes and retains almost nothing, so collecting less often trades
// memory for time. What stays live is mostly the caches that runs share.
const (
	// heapTarget is the size to which the heap may grow between two collections.
	heapTarget = 250 << 20
	// cacheLimit is the size of the live heap above which the caches evict what is not in use.
	cacheLimit = 90 << 20
	// cacheGrowth is by how much the live heap must grow between two evictions. The CRDs and the source of a large
	// operator alone exceed cacheLimit, and an eviction after every collection would leave nothing for the next run.
	cacheGrowth = 40 << 20
	// minGCPercent keeps a live heap that is near or above heapTarget from being collected all the time.
	minGCPercent = 100
	maxGCPercent = 800
	// singleRunGCPercent is the limit for a single run, whose small caches make a collection cheap.
	singleRunGCPercent = 400
	// Above heapCeiling, memory counts more than time, and the heap may grow by only tightGCPercent.
	heapCeiling    = 500 << 20
	tightGCPercent = 20
)

// limitMemory keeps the heap near heapTarget for the rest of the program, by adjusting the caches
// and the garbage collector after each collection. It leaves the collector alone if the user set GOGC.
func limitMemory() { adjustMemory(0) }

// adjustMemory runs after a collection. floor is the smallest live heap since the last eviction.
func adjustMemory(floor uint64) {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	live := sample[0].Value.Uint64()
	floor, evict := nextFloor(floor, live)
	if evict {
		memo.Age()
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent(live))
	}
	runtime.AddCleanup(new(*byte), func(struct{}) { adjustMemory(floor) }, struct{}{}) // the next collection frees the pointer
}

// nextFloor decides whether the caches evict, and returns the floor for the next collection.
func nextFloor(floor, live uint64) (_ uint64, evict bool) {
	if live > max(cacheLimit, floor+cacheGrowth) {
		return live, true
	}
	return min(floor, live), false
}

// gcPercent returns the GOGC value that lets a live heap of the given size grow to heapTarget.
func gcPercent(live uint64) int {
	growthTo := func(size uint64) int { return int(100*size/max(live, 1<<20)) - 100 }
	usual := min(max(growthTo(heapTarget), minGCPercent), maxGCPercent)
	if singlerun.IsActive() {
		usual = min(usual, singleRunGCPercent)
	}
	return min(usual, max(growthTo(heapCeiling), tightGCPercent))
}
