package stalls

import (
	"slices"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// heldGoroutines reports each stall, and again when it finds the stall's wire.AppliedStall.Overtaker.
type heldGoroutines struct {
	journal *journal.JournalFile
	// all holds the stalls that may still get an overtaker.
	all []*heldGoroutine
}

type heldGoroutine struct {
	wire.AppliedStall
	test      wire.Test
	goroutine uint64
	object    unsafe.Pointer
	// meanwhile holds the first operations during a stall at a select, whose channels are known only afterwards.
	meanwhile []objectUse
}

type objectUse struct {
	visit
	object unsafe.Pointer
}

const maxMeanwhile = 256

func (h *heldGoroutines) add(test wire.Test, v visit, delay time.Duration, object unsafe.Pointer) {
	held := &heldGoroutine{AppliedStall: wire.AppliedStall{SyncVisit: v.described(), Delay: delay}, test: test, goroutine: v.goroutine, object: object}
	h.journal.Write(wire.JournalEntry{Test: test, Stall: &held.AppliedStall})
	h.all = slices.DeleteFunc(h.all, func(old *heldGoroutine) bool { return old.At+old.Delay < v.at })
	h.all = append(h.all, held)
}

// forgetCaller is called at each operation, by which any earlier stall of the caller is over.
func (h *heldGoroutines) forgetCaller() {
	h.all = slices.DeleteFunc(h.all, func(held *heldGoroutine) bool { return held.goroutine == patched.Goroutine() })
}

// observeUse takes an operation that does not stall.
func (h *heldGoroutines) observeUse(use objectUse) {
	for _, held := range h.all {
		switch {
		case use.at >= held.At+held.Delay:
		case held.object == use.object:
			h.overtake(held, use.visit)
		case held.Verb == wire.SyncSelect && use.use.Verb != wire.SyncLock && len(held.meanwhile) < maxMeanwhile:
			held.meanwhile = append(held.meanwhile, use)
		}
	}
}

// observeCase takes a channel of the select that the caller enters.
func (h *heldGoroutines) observeCase(channel unsafe.Pointer) {
	for _, held := range h.all {
		if held.goroutine != patched.Goroutine() {
			continue
		}
		// Other selects often share only a channel that tells them all to stop.
		i := slices.IndexFunc(held.meanwhile, func(use objectUse) bool { return use.object == channel && use.use.Verb != wire.SyncSelect })
		if i >= 0 {
			h.overtake(held, held.meanwhile[i].visit)
		}
	}
}

func (h *heldGoroutines) overtake(held *heldGoroutine, by visit) {
	if held.Overtaker != nil {
		return
	}
	overtaker := by.described()
	held.Overtaker = &overtaker
	h.journal.Write(wire.JournalEntry{Test: held.test, Stall: &held.AppliedStall})
}
