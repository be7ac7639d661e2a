package tracing

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/vmreplay/vmreplay/sim/internal/agent/detector"
	"github.com/vmreplay/vmreplay/sim/internal/agent/goroutine"
)

const (
	// blockSlots is the size of the table of blocks, far more than one run of a program executes.
	blockSlots = 1 << 18
	// maxProbes bounds the search for a free slot, should the table fill up all the same.
	maxProbes = 256
)

// blocks is the set of statement blocks that the current run has executed. It is an open-addressed hash table,
// because a map would draw from the run's random numbers.
var blocks struct {
	slots [blockSlots]atomic.Uint64
	sync.Mutex
	used []uint64 // the indexes of the slots that hold an ID
}

// Count records that the program executed a block of statements. id is not 0. The blocks of one file have
// consecutive IDs and get neighboring slots, so that a run touches few pages of the table.
//
//go:noinline
func Count(id uint64) {
	at, stride := id+id>>20, id>>40|1
	for range maxProbes {
		slot := &blocks.slots[at%blockSlots]
		held := slot.Load()
		if held == id || held == 0 && goroutine.Labels() == nil {
			return
		}
		if held != 0 {
			at += stride
			continue
		}
		claimed := claimSlot(at%blockSlots, id)
		if claimed {
			return
		}
	}
}

// claimSlot stores an ID, unless another goroutine has just taken the slot.
func claimSlot(index, id uint64) bool {
	detector.EnterSimulator()
	defer detector.LeaveSimulator()
	claimed := blocks.slots[index].CompareAndSwap(0, id)
	if claimed {
		blocks.Lock()
		blocks.used = append(blocks.used, index)
		blocks.Unlock()
	}
	return claimed
}

// TakeBlocks returns the sorted IDs of the blocks that ran since its last call.
func TakeBlocks() []uint64 {
	blocks.Lock()
	defer blocks.Unlock()
	ids := blocks.used
	for i, at := range ids {
		ids[i] = blocks.slots[at].Swap(0)
	}
	blocks.used = nil
	slices.Sort(ids)
	return ids
}
