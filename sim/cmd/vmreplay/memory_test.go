package main

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
)

func TestGCPercentKeepsTheHeapNearItsTarget(t *testing.T) {
	for live, want := range map[uint64]int{0: maxGCPercent, heapTarget / 4: 300, heapTarget / 2: 100, heapTarget: minGCPercent, heapCeiling * 4 / 5: 25, 10 * heapTarget: tightGCPercent} {
		if got := gcPercent(live); got != want {
			t.Errorf("with %d bytes live, GOGC is %d, want %d", live, got, want)
		}
	}
}

func TestCachesEvictByTheirGrowthAndStayBounded(t *testing.T) {
	const added, collections = cacheGrowth / 10, 1000
	for _, fixed := range []uint64{0, 5 * cacheLimit} { // what stays live beside the caches
		var floor, young, old, evictions uint64
		for range collections {
			var evict bool
			young += added
			if floor, evict = nextFloor(floor, fixed+young+old); evict {
				young, old, evictions = 0, young, evictions+1
			}
			if young+old > cacheLimit+cacheGrowth+2*added {
				t.Fatalf("beside %d bytes, the caches grew to %d", fixed, young+old)
			}
		}
		if evictions > collections/9 {
			t.Errorf("beside %d bytes, %d of %d collections evicted", fixed, evictions, collections)
		}
	}
}

func TestHeapOfASingleRunStaysBelowTheTarget(t *testing.T) {
	defer singlerun.Begin()()
	if got := gcPercent(heapTarget / 10); got != singleRunGCPercent {
		t.Errorf("GOGC is %d, want %d", got, singleRunGCPercent)
	}
}
