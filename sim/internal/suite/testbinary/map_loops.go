package testbinary

import (
	"path"
	"runtime"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// The runtime enters the simulator before it calls onMapLoop.
//
//go:linkname onMapLoop runtime.vmreplayOnMapLoop
var onMapLoop func(offset uint64) uint64

// installMapOrder implements wire.SearchSettings.MapOrder, which may be nil.
func installMapOrder(j *journal.JournalFile, order *wire.FixedMapOrder) {
	if order == nil {
		return
	}
	isReported := map[wire.MapLoop]bool{}
	isFixed := map[uint64]bool{} // by WholeStackKey
	onMapLoop = func(offset uint64) uint64 {
		key := stacks.WholeStackKey()
		if _, isKnown := isFixed[key]; !isKnown {
			loop, hasLine := mapLoopOf(stacks.CachedCallers())
			isSelected := order.All || slices.Contains(order.Loops, loop)
			isFixed[key] = hasLine && isSelected
			if hasLine && order.All && !isReported[loop] {
				isReported[loop] = true
				j.Write(wire.JournalEntry{MapLoop: &loop})
			}
		}
		if isFixed[key] {
			return order.Slot
		}
		return offset
	}
}

// mapLoopOf returns false for a stack without a line of the user's module.
func mapLoopOf(stack []runtime.Frame) (loop wire.MapLoop, hasLine bool) {
	for _, f := range stack {
		switch {
		case inStandardIterator(f):
		case stacks.IsWrittenByUser(f):
			loop.Line = stacks.LineOfFrame(f)
			return loop, true
		case loop.Library == "" && stacks.IsOutsideStandardLibrary(stacks.PackageOf(f)):
			loop.Library = path.Base(f.Function)
		}
	}
	return loop, false
}

// inStandardIterator goes by the file, because the function literal of an inlined maps.Keys is named after its caller.
func inStandardIterator(f runtime.Frame) bool {
	return strings.HasSuffix(f.File, "maps/iter.go") || strings.HasSuffix(f.File, "slices/iter.go")
}
