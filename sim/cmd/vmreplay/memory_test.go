package main

import "testing"

func TestGCPercentKeepsTheHeapNearItsTarget(t *testing.T) {
	for live, want := range map[uint64]int{0: maxGCPercent, heapTarget / 4: 300, heapTarget / 2: 100, heapTarget: minGCPercent, heapCeiling * 4 / 5: 25, 10 * heapTarget: tightGCPercent} {
		if got := gcPercent(live); got != want {
			t.Errorf("with %d bytes live, GOGC is %d, want %d", live, got, want)
		}
	}
}
