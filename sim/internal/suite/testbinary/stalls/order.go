package stalls

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A syncOrder knows which operations of a test happen before which others in every schedule, with a vector clock for each
// goroutine. A go statement, a send, a close and a signal order operations. A lock does not, because its users could
// have come in the other order.
//
// The order only ranks stalls, so it may be inexact. It misses what passes through the API server or through a send in a select.
type syncOrder struct {
	goroutines map[uint64]*history
	// released holds what the users of each channel, WaitGroup or Cond have passed on, by its address.
	released map[uintptr]vectorClock
}

// maxOrdered bounds the length of a vectorClock. The operations of further goroutines have no order.
const maxOrdered = 256

// A vectorClock holds, for each goroutine, the last of its epochs that is known to be over or in progress.
type vectorClock []uint32

// A history is what one goroutine knows.
type history struct {
	// index counts the test's goroutines in the order of their first operations.
	index int
	clock vectorClock
	// awaited holds the objects of the goroutine's last operation, which has completed by the time of its next one.
	awaited []uintptr
	// spawned holds the clocks at its go statements whose goroutines have had no operation yet.
	spawned []vectorClock
}

// An epoch is the stretch of a goroutine between two operations that pass something on.
type epoch struct {
	index int
	count uint32
}

func newSyncOrder() *syncOrder {
	return &syncOrder{goroutines: map[uint64]*history{}, released: map[uintptr]vectorClock{}}
}

// observe takes an operation that the caller is about to make, and returns the epoch in which it is.
func (o *syncOrder) observe(verb wire.SyncVerb, object uintptr) epoch {
	h := o.caller()
	if verb != selectCase {
		for _, awaited := range h.awaited {
			h.clock = h.clock.join(o.released[awaited])
		}
		h.awaited = h.awaited[:0]
	}
	now := h.epoch()
	switch verb {
	case wire.SyncReceive, wire.SyncWait, selectCase:
		h.awaited = append(h.awaited, object)
	case wire.SyncSend, wire.SyncClose, wire.SyncSignal:
		o.released[object] = o.released[object].join(h.clock)
		h.tick()
	case wire.SyncStart:
		h.spawned = append(h.spawned[len(h.spawned)/maxOrdered:], slices.Clone(h.clock))
		h.tick()
	default:
	}
	return now
}

// precedesCaller reports whether an epoch happens before the caller's present operation in every schedule.
func (o *syncOrder) precedesCaller(e epoch) bool {
	clock := o.caller().clock
	return e.index < len(clock) && e.count <= clock[e.index]
}

// caller returns the history of the calling goroutine. A new one begins with the oldest of its creator's go statements.
func (o *syncOrder) caller() *history {
	if known := o.goroutines[patched.Goroutine()]; known != nil {
		return known
	}
	h := &history{index: len(o.goroutines)}
	o.goroutines[patched.Goroutine()] = h
	parentID, _ := patched.Creator()
	if parent := o.goroutines[parentID]; parent != nil && len(parent.spawned) > 0 {
		h.clock = parent.spawned[0]
		parent.spawned = parent.spawned[1:]
	}
	if h.index < maxOrdered {
		h.clock = h.clock.join(make(vectorClock, h.index+1))
	}
	h.tick()
	return h
}

func (h *history) epoch() epoch {
	if h.index >= maxOrdered {
		return epoch{index: h.index}
	}
	return epoch{h.index, h.clock[h.index]}
}

func (h *history) tick() {
	if h.index < maxOrdered {
		h.clock[h.index]++
	}
}

// join returns the later count for each goroutine. It may reuse the memory of c.
func (c vectorClock) join(other vectorClock) vectorClock {
	for i, count := range other {
		if i == len(c) {
			c = append(c, 0)
		}
		c[i] = max(c[i], count)
	}
	return c
}
